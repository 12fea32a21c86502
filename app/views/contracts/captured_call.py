"""A transaction or call with all that debugging it needs, so that another program can do so without the chain."""

from typing import Any

from msgspec import Struct

from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.debugger import Debugger
from chain.contracts.artifact import read_artifacts
from chain.contracts.evm.host import Context, MemoryHost
from chain.contracts.evm.message import Message, Result
from chain.contracts.tracer import trace_message
from chain.units import Hash


class CapturedCall(Struct, frozen=True):
    """What the JSON-RPC method ``chainroom_debug`` returns."""

    title: str
    """Which transaction or call this is."""
    summary: str
    """Its function, arguments and outcome."""
    host: MemoryHost
    """The part of the state that it reads."""
    context: Context
    message: Message
    result: Result
    artifacts: tuple[dict[str, Any], ...]
    """The project's contracts whose code it runs."""

    def open_debugger(self) -> Debugger:
        """Return a debugger at the failure, or else at the first line of the called function."""
        own = [artifact for document in self.artifacts for artifact in read_artifacts(document)]
        library = ContractLibrary({f"{index}:{artifact.name}": artifact for index, artifact in enumerate(own)})
        trace = trace_message(self.host, self.context, self.message, self.result)
        debugger = Debugger(trace, Hash(bytes(32)), library, self.message.target is None)
        failure = debugger.find_failure()
        if failure is None:
            debugger.begin()
        else:
            debugger.go(failure)
        return debugger
