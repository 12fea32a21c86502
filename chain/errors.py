"""The exceptions that chainroom raises on purpose.

::

    ChainroomError                  invalid input, or a violated rule
    ├── InvalidInput                an invalid value: what it is, what was given, what is allowed
    │   ├── InvalidMnemonic         a recovery phrase that is not valid (chain/wallet/mnemonic.py)
    │   │   ├── UnknownWord         a word that is not in the word list, and the closest match
    │   │   ├── WrongWordCount      not 12, 15, 18, 21 or 24 words
    │   │   └── WrongChecksum       valid words, but the checksum does not match
    │   ├── InvalidAddress          a malformed address, or one with a wrong checksum
    │   ├── WrongSignature          a signature that does not match the text and the address (wallet/message_signing.py)
    │   ├── InvalidEncoding         bytes that are not a canonical encoding
    │   └── InvalidScenario         an invalid scenario key or value
    ├── RuleBroken                  a protocol rule was violated: its name and the values that disagree
    │   ├── InvalidTransaction
    │   ├── InvalidBlock
    │   ├── InvalidMessage          a vote or another consensus message
    │   ├── AccessRefused           a read without permission
    │   └── CommandRefused          a command that cannot be applied at the moment
    │       ├── InputRefused        because of an invalid value
    │       └── NodeRefused         because of the nodes that it is given to
    ├── Missing                     a metric that has no value in a run (chain/analytics/view.py)
    ├── InvalidProtocol             a mistake in a user's protocol file, with its name and line
    ├── TooMuchWork                 an input that needs more computing than its budget allows (chain/work.py)
    ├── SimulationFailed            a command had no effect because of a bug in the engine or a protocol
    └── InvalidReplay               a saved run that cannot be read
        ├── MissingProtocol         an intact one that needs a protocol file (chain/consensus/protocol_file.py)
        └── ReplayDiverged          a re-execution that differs from the recorded run

``assert`` is reserved for bugs in chainroom. Invalid input must not change any state.
"""

import copyreg
from collections.abc import Sequence
from typing import Any, NamedTuple, Self

from chain.wording import MAX_SHOWN as MAX_SHOWN  # noqa: PLC0414 (a released name)
from chain.wording import end_sentence, name_subject, quote_key, quote_value, state_requirement
from chain.wording import format_value as format_value  # noqa: PLC0414 (a released name)


class Mistake(NamedTuple):
    """One of the things that are wrong with an input."""

    key: str
    """Where it is, such as ``network.nodes``; empty for the input as a whole."""
    reason: str
    value: object = ""
    allowed: str = ""

    def __str__(self) -> str:
        return f"{self.key}: {self.reason}" if self.key else self.reason

    def describe(self, subject: str = "", *, is_in_file: bool = False) -> str:
        """Return the mistake as people read it. ``subject`` replaces the key, for example with an option."""
        label = subject or self.key
        return end_sentence(f"{label}: {self.reason}" if label else self.reason)


class WrongValue(Mistake):
    """A value that is not allowed. Its reason can enter digests, so its description is built from the other fields."""

    __slots__ = ()

    def describe(self, subject: str = "", *, is_in_file: bool = False) -> str:
        """Say what the value must be."""
        subject = subject or (quote_key(self.key) if is_in_file else name_subject(self.key))
        given = quote_value(self.value)
        return f"{subject} {state_requirement(self.value, self.allowed, given, subject=subject, is_in_file=is_in_file)}"


class KeyMistake(Mistake):
    """A mistake whose reason continues a sentence that begins with its key: ``is missing``."""

    __slots__ = ()

    def describe(self, subject: str = "", *, is_in_file: bool = False) -> str:
        """Return the key and the reason as a sentence."""
        return end_sentence(f"{subject or quote_key(self.key)} {self.reason}")


class ExplainedMistake(Mistake):
    """A mistake whose reason is a sentence that can stand alone."""

    __slots__ = ()

    def describe(self, subject: str = "", *, is_in_file: bool = False) -> str:
        """Return the sentence, after the key if that tells where the mistake is."""
        return super().describe(subject) if subject or is_in_file or "." in self.key else self.reason


class ChainroomError(Exception):
    """Base class of all errors that chainroom raises on purpose."""

    _mistakes: Sequence[Mistake] = ()

    @classmethod
    def gather(cls, mistakes: Sequence[Mistake], message: str = "") -> Self:
        """Return one error for several mistakes. By default, its message has a line for each."""
        error = cls.__new__(cls, message or "\n".join(map(str, mistakes)))
        error._mistakes = mistakes
        return error

    def list_mistakes(self) -> Sequence[Mistake]:
        """Return the mistakes that were gathered, or else the error itself as one."""
        return self._mistakes or [Mistake("", str(self))]

    def __reduce__(self) -> tuple[Any, ...]:
        """Make errors picklable regardless of the arguments of ``__init__``."""
        return copyreg.__newobj__, (type(self), *self.args), self.__dict__  # type: ignore[attr-defined]


class InvalidInput(ChainroomError):
    """A value that is not allowed. Its ``str`` can enter digests and must not change; display ``describe_error``.

    ``allowed`` completes “The thing must be …”. Where that would not read well, ``sentence`` is displayed instead.
    """

    sentence = ""

    def __init__(self, thing: str, value: object, allowed: str, *, sentence: str = "") -> None:
        self.sentence = sentence
        self.thing = thing
        self.value = value
        self.allowed = allowed
        reason = f"'{format_value(value)}' is not allowed; allowed: {allowed}"
        kind = ExplainedMistake if sentence else WrongValue
        self._mistakes = [kind(thing, sentence or reason, value, allowed)]
        super().__init__(f"{thing}: {reason}")

    @classmethod
    def gather(cls, mistakes: Sequence[Mistake], message: str = "") -> Self:
        """Return one error for several mistakes, with the attributes of the first."""
        error = super().gather(mistakes, message)
        error.thing = mistakes[0].key
        error.value = mistakes[0].value
        error.allowed = mistakes[0].allowed
        return error


def describe_error(error: BaseException) -> str:
    """Return an error's message for people. Use it instead of ``str`` wherever an InvalidInput may be displayed."""
    if isinstance(error, InvalidInput) and error.sentence:
        return error.list_mistakes()[0].describe()
    if isinstance(error, InvalidInput) and str(error) == "\n".join(map(str, error.list_mistakes())):
        return "\n".join(mistake.describe() for mistake in error.list_mistakes())
    return str(error)  # it has words of its own


class InvalidMnemonic(InvalidInput):
    """An invalid recovery phrase. Never carries the phrase itself, at most the offending word."""


class InvalidAddress(InvalidInput):
    """A text that is not an address on this network. ``hint`` helps to find the mistake."""

    def __init__(self, thing: str, value: object, allowed: str, hint: str = "", *, sentence: str = "") -> None:
        self.hint = hint
        super().__init__(thing, value, f"{allowed}; {hint}" if hint else allowed, sentence=sentence)


class InvalidEncoding(InvalidInput):
    """Bytes that are not the canonical encoding of a value."""


class InvalidScenario(InvalidInput):
    """An unknown scenario key, or a value that is not allowed.

    ``thing`` and ``value`` are the key and the value of the first mistake that was found. For an unknown key, they are
    ``"key"`` and that key. For a mistake of syntax, they are the file with the line's number, and that line.
    """


class RuleBroken(ChainroomError):
    """A violated rule. ``rule`` is a name such as ``ledger/nonce``, described in docs/rules.md.

    The message that is passed can enter digests, so it must never be reworded: saves would no longer replay. To display
    other words, also pass ``sentence``. The attribute ``message`` is what people read, and ``recorded`` what is hashed.
    """

    def __init__(self, rule: str, message: str, *, sentence: str = "") -> None:
        self.rule = rule
        self.recorded = message
        self.message = sentence or message
        super().__init__(f"{message}; rule: {rule}")


class InvalidTransaction(RuleBroken):
    """A transaction that the ledger rejects."""


class InvalidBlock(RuleBroken):
    """A block that the ledger or the consensus protocol rejects."""


class InvalidMessage(RuleBroken):
    """A consensus message that the protocol rejects."""


class AccessRefused(RuleBroken):
    """A read that the permissions of the network do not allow."""


class CommandRefused(RuleBroken):
    """A command that cannot be applied at the moment."""


class InputRefused(CommandRefused):
    """A command with an invalid value. ``recorded`` is the wording that enters the digest in place of the message."""

    def __init__(self, rule: str, error: InvalidInput, recorded: str) -> None:
        super().__init__(rule, describe_error(error).removesuffix("."))
        self.recorded = recorded


class NodeRefused(CommandRefused):
    """A command that does not fit its nodes. ``template`` has a ``{}`` for each, where a class puts people's names."""

    def __init__(self, rule: str, template: str, *nodes: int) -> None:
        self.template = template
        self.nodes = nodes
        noun = "node" if len(nodes) == 1 else "nodes"
        super().__init__(rule, f"{noun} {template.format(*(f'n{node:02d}' for node in nodes))}")


class SimulationFailed(ChainroomError):
    """A command that was undone because the engine or a protocol raised an unexpected exception."""


class InvalidProtocol(ChainroomError):
    """A mistake in a user's protocol file. The message names the file, and the line if there is one."""


class TooMuchWork(ChainroomError):
    """An input that needs more computing than its budget allows."""


class InvalidReplay(ChainroomError):
    """A saved run that is damaged, of another program or of a newer format."""


class ReplayDiverged(InvalidReplay):
    """A re-execution that does not reproduce the recorded digests."""

    def __init__(self, event: int, time_us: int, where: str) -> None:
        self.event = event
        self.time_us = time_us
        self.where = where
        super().__init__(f"diverged at event {event}, {where}")
