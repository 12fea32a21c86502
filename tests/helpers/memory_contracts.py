"""Deploys contracts on a host that keeps them in memory, without a run."""

from chain.contracts.abi import encode_arguments
from chain.contracts.artifact import Artifact
from chain.contracts.evm import Context, MemoryHost, Message, execute_message
from chain.units import Address

ALICE = Address(b"\x0a" * 20)
BOB = Address(b"\x0b" * 20)


def deploy(host: MemoryHost, artifact: Artifact, *arguments: object) -> Address:
    code = artifact.bytecode + encode_arguments(artifact.abi.constructor.inputs, arguments)
    created = execute_message(host, Context(), Message(ALICE, None, 10**7, 0, code)).created
    assert created is not None
    return created
