"""The audit of each shipped protocol, by the class of its rules."""

from typing import Final

from chain.consensus.aura import AuraRules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.delegated_proof_of_stake import DelegatedRules
from chain.consensus.gasper import GasperRules
from chain.consensus.ghost import GhostRules
from chain.consensus.proof_of_authority import CliqueRules
from chain.consensus.proof_of_work import ProofOfWorkRules
from chain.consensus.raft_rules import RaftRules
from chain.consensus.snowman import SnowmanRules
from chain.consensus.tendermint_rules import TendermintRules
from chain.lab.chaos.audits.authority import AuraAudit, CliqueAudit
from chain.lab.chaos.audits.base import Audit, Payments
from chain.lab.chaos.audits.delegated import DelegatedAudit
from chain.lab.chaos.audits.gasper import GasperAudit
from chain.lab.chaos.audits.mining import GhostAudit, WorkAudit
from chain.lab.chaos.audits.raft import RaftAudit
from chain.lab.chaos.audits.snowman import SnowmanAudit
from chain.lab.chaos.audits.tendermint import TendermintAudit
from chain.simulation.simulation import Simulation

AUDITS: Final[dict[type, type[Audit]]] = {
    AuraRules: AuraAudit,
    CliqueRules: CliqueAudit,
    DelegatedRules: DelegatedAudit,
    GasperRules: GasperAudit,
    GhostRules: GhostAudit,
    ProofOfWorkRules: WorkAudit,
    RaftRules: RaftAudit,
    SnowmanRules: SnowmanAudit,
    TendermintRules: TendermintAudit,
}


class _Unaudited(Audit):
    """A protocol whose only specification is its code."""

    def list_rewards(self, parent: BlockRecord, block: BlockRecord, subsidy: int) -> Payments:
        header = block.block.header
        return self.world.consensus.rules.compute_rewards(parent.state, header.proposer, header.consensus, subsidy)


def build_audit(simulation: Simulation) -> Audit:
    """Return the audit for a run at its beginning."""
    return AUDITS.get(type(simulation.world.consensus.rules), _Unaudited)(simulation)
