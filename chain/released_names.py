"""Keeps the old names of renamed modules, classes, functions and parameters working.

A renamed module can be imported under both paths and remains a single module, so ``isinstance`` and pickling keep
working. When you rename a public name, add it here. Names added since the last release are covered only if
docs/library.md lists them.
"""

import sys
from collections.abc import Callable, Mapping, Sequence
from functools import partial, wraps
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder
from inspect import signature
from operator import attrgetter
from types import FunctionType, ModuleType
from typing import Any, Final

MODULES: Final = {
    "chain.adversary.base": "chain.adversary.byzantine",
    "chain.adversary.censoring": "chain.adversary.byzantine",
    "chain.adversary.forging": "chain.adversary.byzantine",
    "chain.adversary.secret": "chain.adversary.selfish_mining",
    "chain.adversary.silent": "chain.adversary.byzantine",
    "chain.adversary.withholding": "chain.adversary.byzantine",
    "chain.adversary.wrong_clock": "chain.adversary.byzantine",
    "chain.consensus.delegated": "chain.consensus.delegated_proof_of_stake",
    "chain.consensus.elections": "chain.consensus.producer_elections",
    "chain.consensus.ensemble": "chain.consensus.base",
    "chain.consensus.hashing_agent": "chain.consensus.mining",
    "chain.consensus.holdings": "chain.consensus.validators",
    "chain.consensus.lmd_ghost": "chain.consensus.fork_choice",
    "chain.consensus.signed_seal": "chain.consensus.validators",
    "chain.consensus.snowman_questions": "chain.consensus.snowman_polls",
    "chain.consensus.stake_accounting": "chain.consensus.validator_rewards",
    "chain.consensus.stake_operations": "chain.consensus.deposits_and_withdrawals",
    "chain.contracts.envelope": "chain.contracts.ethereum_transaction",
    "chain.contracts.estimate": "chain.contracts.gas_estimate",
    "chain.contracts.evm.halts": "chain.contracts.evm.message",
    "chain.contracts.evm.program": "chain.contracts.evm.jump_map",
    "chain.contracts.keccak": "chain.crypto.keccak",
    "chain.draws": "chain.randomness",
    "chain.economy.course": "chain.economy.market_price",
    "chain.economy.look": "chain.economy.application",
    "chain.economy.people": "chain.economy.traffic",
    "chain.economy.reporters": "chain.economy.oracle_reporters",
    "chain.economy.sharing": "chain.economy.traffic",
    "chain.economy.staged": "chain.economy.application",
    "chain.lab.attacks": "chain.lab.attack_races",
    "chain.lab.full_attacks": "chain.lab.attack_simulations",
    "chain.lab.security": "chain.lab.attack_cost",
    "chain.ledger.checks": "chain.ledger.transaction_validation",
    "chain.ledger.lazy": "chain.ledger.block",
    "chain.ledger.policy": "chain.ledger.multisig",
    "chain.network.announce_luck": "chain.network.compact_blocks",
    "chain.network.announce_relay": "chain.network.gossip_announce",
    "chain.network.announce_rounds": "chain.network.gossip_announce",
    "chain.network.compact": "chain.network.compact_blocks",
    "chain.network.push_relay": "chain.network.gossip_push",
    "chain.network.spread": "chain.network.propagation",
    "chain.network.where": "chain.network.placement",
    "chain.node.stage": "chain.node.view",
    "chain.simulation.attacks": "chain.simulation.double_spend_attack",
    "chain.simulation.heads": "chain.simulation.facts",
    "chain.simulation.kernel": "chain.simulation.event_queue",
    "chain.simulation.refusals": "chain.simulation.publishing",
    "chain.simulation.strays": "chain.simulation.unlogged_commands",
    "chain.theory.leak": "chain.theory.inactivity_leak",
    "chain.theory.optimal_mining": "chain.theory.selfish_mining",
    "chain.theory.pools": "chain.theory.mining",
    "chain.theory.snowball": "chain.theory.voting",
    "chain.wallet.signing": "chain.wallet.message_signing",
}
"""Old path → new path."""
NAMES: Final = {
    "chain.access": {"Change": "PermissionChange", "MOST_NAMED": "MAX_NAMED"},
    "chain.adversary.selfish_mining": {
        "DoubleSpending": "chain.adversary.double_spending.DoubleSpending",
        "GIVEN_UP": "chain.adversary.double_spending.GIVEN_UP",
        "Secretive": "SecretMiner",
    },
    "chain.analytics.reader": {"Reader": "BranchReader", "Table": "ColumnTable"},
    "chain.analytics.view": {"View": "BlockWindow"},
    "chain.anchors": {"Step": "ProofStep"},
    "chain.consensus.base": {"Stage": "GlobalView", "View": "LocalView"},
    "chain.consensus.casper_ffg": {"Vote": "CheckpointVote"},
    "chain.consensus.deposits_and_withdrawals": {
        "Evidence": "chain.consensus.slashing.Evidence",
        "apply_slashing": "chain.consensus.slashing.apply_slashing",
        "find_slashable_votes": "chain.consensus.slashing.find_slashable_votes",
        "is_slashable_validator": "chain.consensus.slashing.is_slashable_validator",
    },
    "chain.consensus.fork_choice": {"choose_head": "choose_lmd_ghost_head"},
    "chain.consensus.ghost": {"choose_head": "choose_ghost_head"},
    "chain.consensus.producer_elections": {"Schedule": "ProducerSchedule"},
    "chain.consensus.proof_of_authority": {"Signer": "CliqueSigner", "Vote": "SignerVote"},
    "chain.consensus.raft": {"RaftAgent.told": "announced"},
    "chain.consensus.snowman": {"LOOK_AHEAD": "LOOKAHEAD"},
    "chain.consensus.snowman_polls": {"Places": "Indices"},
    "chain.consensus.tendermint": {"Step": "RoundStep"},
    "chain.consensus.tendermint_messages": {"Commit": "CommitCertificate"},
    "chain.consensus.validator_rewards": {"Validator": "ValidatorRecord"},
    "chain.consensus.validators": {"Context": "ProtocolContext"},
    "chain.contracts.ethereum_transaction": {"Envelope": "EthereumEnvelope"},
    "chain.contracts.evm.journal": {"Journal": "StateJournal", "State": "JournaledAccount"},
    "chain.contracts.evm.jump_map": {
        "AnalysedCode": "chain.contracts.evm.frame.AnalysedCode",
        "Program": "chain.contracts.evm.frame.AnalysedCode",
        "Trace": "chain.contracts.evm.frame.Trace",
        "get_program": "chain.contracts.evm.frame.get_program",
    },
    "chain.contracts.evm.line": {"Line": "TraceBuilder", "Word": "SymbolicWord"},
    "chain.contracts.provenance": {"Batch": "BatchHistory", "tell_batches": "replay_batches"},
    "chain.contracts.selective_disclosure": {"Presentation": "CredentialPresentation"},
    "chain.contracts.source_map": {"Span": "SourceRange"},
    "chain.contracts.storage_layout": {"Member": "StructMember"},
    "chain.contracts.storage_places": {"Place": "StorageValue"},
    "chain.contracts.tracer": {"Call": "TracedCall", "Step": "TraceStep"},
    "chain.economy.application": {
        "Application.let_be": "skipped_calls",
        "Ask": "PlannedCall",
        "Look": "PersonView",
        "Moment": "ScheduledAction",
        "StagedApplication": "Application",
        "Wish": "PlannedCalls",
        "build_application_signers": "chain.economy.application_parameters.build_application_signers",
    },
    "chain.economy.applications.attack_front_running": {"FrontRunning.look_out": "watch_mempool"},
    "chain.economy.applications.attack_oracle": {"MOST": "UNLIMITED"},
    "chain.economy.applications.attack_sandwich": {"MOST": "UNLIMITED", "SandwichAttack.look_out": "watch_mempool"},
    "chain.economy.applications.dao": {
        "LOOK_BACK": "RECENT_PROPOSALS",
        "MOST_VOTING": "MAX_VOTING",
        "Proposal": "DaoProposalRecord",
    },
    "chain.economy.applications.escrow": {"Deal": "DealRecord", "LOOK_BACK": "RECENT_DEALS", "MOST_OPEN": "MAX_OPEN"},
    "chain.economy.applications.identity": {"LOOK_BACK": "RECENT_CREDENTIALS", "MOST_SHOWN": "MAX_SHOWN"},
    "chain.economy.applications.money": {"MOST": "UNLIMITED"},
    "chain.economy.applications.shared_house": {"MOST_DEEDS": "MAX_DEEDS"},
    "chain.economy.applications.supply_chain": {"Batch": "BatchRecord", "MOST_LIVE": "MAX_LIVE"},
    "chain.economy.applications.vault": {
        "LOOK_BACK": "RECENT_PROPOSALS",
        "MOST_OPEN": "MAX_OPEN",
        "Proposal": "VaultProposalRecord",
    },
    "chain.economy.market_price": {"Course": "MarketPrice", "Wave": "PriceWave"},
    "chain.economy.traffic": {"MOST_OTHERS": "MAX_OTHERS"},
    "chain.lab.checks": {"Bench": "CheckContext", "exactly": "chain.lab.checks_released.exactly"},
    "chain.lab.checks_stake": {
        "measure_correlation": "chain.lab.checks_released.measure_correlation",
        "measure_weak_subjectivity": "chain.lab.checks_released.measure_weak_subjectivity",
    },
    "chain.lab.checks_votes": {
        "exactly": "chain.lab.checks_released.exactly",
        "QBFT": "chain.lab.checks_released.QBFT",
    },
    "chain.lab.checks_work": {
        "exactly": "chain.lab.checks_released.exactly",
        "RETARGET": "chain.lab.checks_released.RETARGET",
    },
    "chain.lab.compare": {"MEANINGS": "chain.lab.finality_words.MEANINGS"},
    "chain.lab.experiments": {"Tell": "OnProgress"},
    "chain.ledger.context": {"Execution": "BlockExecution"},
    "chain.ledger.execution": {"build_body": "chain.ledger.block_building.build_body"},
    "chain.ledger.state": {"Account": "AccountState"},
    "chain.ledger.transaction": {
        "join_signatures": "chain.ledger.signing.join_signatures",
        "sign_as_ethereum": "chain.ledger.signing.sign_as_ethereum",
        "sign_for_policy": "chain.ledger.signing.sign_for_policy",
        "sign_transaction": "chain.ledger.signing.sign_transaction",
    },
    "chain.network.flight": {"Change": "LinkChange", "Reserved": "ReservedUploads"},
    "chain.network.gossip_announce": {"MOST_ROUNDS": "MAX_ROUNDS", "PLACE_BITS": "INDEX_BITS"},
    "chain.node.mempool": {"MempoolView": "NodeMempool"},
    "chain.node.messages": {
        "Nodes": "chain.node.message_records.Nodes",
        "Watch.tell_due": "pop_due",
        "compute_order_statistic": "chain.node.message_records.compute_order_statistic",
    },
    "chain.node.transactions": {"CHUNK": "chain.node.transaction_records.GROUP"},
    "chain.node.view": {"Stage": "WorldView"},
    "chain.scenario": {"T": "chain.toml_reader.T"},
    "chain.schema": {"MOST_PARTS": "MAX_PARTS"},
    "chain.simulation.admission": {
        "PAYLOAD_KIND": "chain.simulation.access_commands.PAYLOAD_KIND",
        "apply_access": "chain.simulation.access_commands.apply_access",
        "apply_payload": "chain.simulation.access_commands.apply_payload",
        "apply_sending": "chain.simulation.access_commands.apply_sending",
        "share_payload": "chain.simulation.access_commands.share_payload",
    },
    "chain.simulation.anchoring": {"MOST_HEADERS": "MAX_HEADERS"},
    "chain.simulation.apply": {
        "FAUCET_LIMIT": "chain.simulation.faucet.FAUCET_LIMIT",
        "FAUCET_TIP_PER_GAS": "chain.simulation.faucet.FAUCET_TIP_PER_GAS",
        "MAX_FAUCET_UNDER_WAY": "chain.simulation.faucet.MAX_FAUCET_UNDER_WAY",
    },
    "chain.simulation.event_queue": {"Event": "ScheduledEvent"},
    "chain.simulation.facts": {
        "Fork": "chain.simulation.reorgs.Fork",
        "HeadChange": "chain.simulation.reorgs.HeadChange",
        "LOOK_BACK_BLOCKS": "LOOKBACK_BLOCKS",
        "Reorg": "chain.simulation.reorgs.ObservedReorg",
        "Undone": "FinalityViolation",
        "find_forks": "chain.simulation.reorgs.find_forks",
        "find_ranges": "chain.simulation.reorgs.find_ranges",
        "find_reorgs": "chain.simulation.reorgs.find_reorgs",
        "get_winner": "chain.simulation.reorgs.get_winner",
    },
    "chain.simulation.publishing": {"Refusals": "chain.simulation.world_base.Refusals"},
    "chain.simulation.report": {
        "HeadChange": "chain.simulation.reorgs.HeadChange",
        "compute_undone": "compute_reorgs",
        "find_forks": "chain.simulation.reorgs.find_ranges",
    },
    "chain.simulation.tampering": {"MOST_BLOCKS": "MAX_BLOCKS", "Opinion": "BlockVerdict"},
}
"""Current module path: old name → new name, with its module if that differs."""
APPLICATIONS: Final = (
    "attack_access",
    "attack_front_running",
    "attack_integers",
    "attack_oracle",
    "attack_reentrancy",
    "attack_sandwich",
    "auction",
    "crowdfunding",
    "dao",
    "escrow",
    "exchange",
    "flash_arbitrage",
    "identity",
    "lending",
    "money",
    "payment_channel",
    "shared_house",
    "stable_coin",
    "supply_chain",
    "token",
    "vault",
)
PARAMETERS: Final = {
    **{f"chain.economy.applications.{name}": {"look": "view"} for name in APPLICATIONS},
    "chain.consensus.deposits_and_withdrawals": {"wish": "request"},
    "chain.economy.application": {"look": "view"},
    "chain.economy.applications.attack_front_running": {"look": "view", "place": "index"},
    "chain.economy.oracle_reporters": {"look": "view"},
    "chain.lab.attack_races": {"tell": "on_progress"},
    "chain.lab.attack_simulations": {"tell": "on_progress"},
    "chain.lab.checks_votes": {"place": "position"},
    "chain.lab.experiments": {"tell": "on_progress"},
    "chain.simulation.tampering": {"place": "position"},
}
"""Current module path: old keyword → new keyword, in all public functions and methods that have the new one."""


class ReleasedNames:
    """Import hook that resolves old module paths and adds the old names in ``NAMES`` and ``PARAMETERS``.

    It implements the finder and loader protocols without their base classes, which are slow to import.
    """

    def find_spec(
        self, fullname: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return the import spec of a module in one of the tables, otherwise None."""
        if fullname in MODULES:
            return ModuleSpec(fullname, self)  # type: ignore[arg-type]  # it has the methods of a loader
        spec = PathFinder.find_spec(fullname, path, target) if fullname in NAMES or fullname in PARAMETERS else None
        if spec is not None and spec.loader is not None:
            spec.loader.exec_module = partial(_execute, spec.loader.exec_module)  # type: ignore[method-assign]
        return spec

    def create_module(self, _spec: ModuleSpec) -> None:
        """Use Python's default module, which ``exec_module`` replaces."""

    def exec_module(self, module: ModuleType) -> None:
        """Replace the old module with the current one, which the import system permits."""
        sys.modules[module.__name__] = import_module(MODULES[module.__name__])


def _execute(exec_module: Callable[[ModuleType], None], module: ModuleType) -> None:
    """Execute a module, then add its old names."""
    exec_module(module)
    if module.__name__ in PARAMETERS:
        _add_old_keywords(module, module.__name__)
    if module.__name__ in NAMES:
        vars(module)["__getattr__"] = partial(_find, module, vars(module).get("__getattr__"))
        for old, new in NAMES[module.__name__].items():
            class_name, _, member = old.partition(".")
            if member:
                owner = getattr(module, class_name)
                is_method = callable(getattr(owner, new, None))
                setattr(owner, member, getattr(owner, new) if is_method else property(attrgetter(new)))


def _find(module: ModuleType, own_getattr: Callable[[str], Any] | None, name: str) -> Any:
    """Return the object with an old name, or what the module's own ``__getattr__`` finds. Raises AttributeError."""
    path, _, new = NAMES[module.__name__].get(name, "").rpartition(".")
    if not new and own_getattr is not None:
        return own_getattr(name)
    if not new:
        raise AttributeError(f"module {module.__name__!r} has no attribute {name!r}", name=name, obj=module)
    return getattr(import_module(path) if path else module, new)


def _add_old_keywords(owner: ModuleType | type, path: str) -> None:
    """Let the public functions of the module at ``path``, or of one of its classes, accept their old keywords."""
    for name, value in list(vars(owner).items()):
        if name.startswith("_") or not isinstance(value, type | FunctionType) or value.__module__ != path:
            continue
        if isinstance(value, type):
            _add_old_keywords(value, path)
            continue
        parameters = signature(value).parameters
        renamed = {old: new for old, new in PARAMETERS[path].items() if new in parameters}
        if renamed:
            setattr(owner, name, _accept_keywords(value, renamed))


def _accept_keywords(function: Callable[..., Any], renamed: Mapping[str, str]) -> Callable[..., Any]:
    """Return a function that accepts old and new keywords, and reports the signature that was released."""

    @wraps(function)
    def call(*arguments: Any, **keywords: Any) -> Any:
        return function(*arguments, **{renamed.get(name, name): value for name, value in keywords.items()})

    current = signature(function)
    old_names = {new: old for old, new in renamed.items()}
    released = [parameter.replace(name=old_names.get(name, name)) for name, parameter in current.parameters.items()]
    vars(call)["__signature__"] = current.replace(parameters=released)
    return call
