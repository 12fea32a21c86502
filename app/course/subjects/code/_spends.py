"""Attempts to spend an output: the learner's own, and those of the people who try the learner's lock."""

from contextlib import suppress
from typing import Final, NamedTuple

from app.base.text import truncate
from app.course.subjects.code._plan import Trial
from app.figures.model import Caption, Part, State
from app.views.explorer.inspector.adversary import LAST_HEIGHT, THIEF, Finding, Spend, find_own_spend, find_theft
from app.views.explorer.inspector.assembler import ALLOWS_LOCK_TIME, Assembler, OwnScript, split_words
from app.views.explorer.inspector.narration import describe_error, explain_instruction, name_item
from app.views.explorer.inspector.stepper import ScriptStep
from chain.errors import InvalidInput

UNLOCK: Final = 0
LOCK: Final = 1
WORD_CELLS: Final = 22
ITEM_CELLS: Final = 13
SENTENCE_CELLS: Final = 110
GUESS: Final = "'guess'"
RESULT_STATES: Final[dict[str, State]] = {"OK": "holds", "EVAL_FALSE": "broken"}
"""The top item's state at the end. Other errors aren't its fault."""


class Position(NamedTuple):
    """A moment of a run: in which script, and after how many of its words."""

    script: int
    words: int


class Search(NamedTuple):
    """Somebody's search for a script that opens a lock."""

    trial: Trial
    finding: Finding

    @classmethod
    def run(cls, trial: Trial, lock: str, seen: str) -> Search:
        """Search for a script that opens a lock. Nothing is found for a lock that isn't Script."""
        with suppress(InvalidInput):
            if trial.owner:
                return cls(trial, find_own_spend(lock, seen, trial.owner, trial.at or 0))
            return cls(trial, find_theft(lock, seen, trial.lacks, LAST_HEIGHT if trial.at is None else trial.at))
        return cls(trial, Finding())

    @property
    def is_passed(self) -> bool:
        """Whether the lock does what it should."""
        return self.finding.spend is not None if self.trial.owner else self.finding.is_ruled_out

    def name_outcome(self) -> str:
        """Return the words on the trial's tab: its label and a verb. An owner who can spend needs no verb."""
        if self.trial.owner:
            return self.trial.label if self.finding.spend else f"{self.trial.label} fails"
        if self.finding.spend:
            return f"{self.trial.label} opens"
        return f"{self.trial.label} {'fails' if self.finding.is_ruled_out else 'might'}"

    def describe(self) -> Caption:
        """Return the verdict of the search."""
        label = self.trial.label
        person = f"by={self.trial.person}"
        if spend := self.finding.spend:
            script = "this script" if spend.unlock else "an empty script"
            when = f" and lock time {spend.lock_time}" if spend.lock_time else ""
            wait = "" if spend.sequence == ALLOWS_LOCK_TIME else ", after a wait"
            return Caption(f"{label} opens the lock with {script}{when}{wait}.", (person, "opens"))
        if self.trial.owner:
            return Caption(f"{label}: the search has found no script that opens the lock.", (person,))
        if self.finding.is_ruled_out:
            return Caption(f"{label} fails with this script, and no other would work either.", (person, "ruled-out"))
        return Caption(f"{label} fails with this script, but another one might work.", (person,))

    def imitate(self, lock: str, model: Spend) -> Run:
        """Return an attempt for a search that has found nothing: a thief copies a script as well as she can."""
        if self.trial.owner:
            return Run(lock, Spend(f"sig({self.trial.owner})", self.trial.at or 0, ALLOWS_LOCK_TIME, self.trial.owner))
        lacks = split_words(self.trial.lacks)
        items = {word: item for item, word in Run(lock, model).labels.items()}
        words = split_words(model.unlock)
        copies = {word: items[word] for word in words if word.startswith("sig(") and word in lacks and word in items}
        replaced = {f"'{word}'": GUESS for word in lacks} | {word: f"0x{item.hex()}" for word, item in copies.items()}
        unlock = " ".join(replaced.get(word, word) for word in words)
        spend = Spend(unlock, model.lock_time if self.trial.at is None else self.trial.at, model.sequence, THIEF)
        return Run(lock, spend, {item: word for word, item in copies.items()})


class Run:
    """Two scripts, and what each of their words has done."""

    def __init__(self, lock: str, spend: Spend, copies: dict[bytes, str] | None = None) -> None:
        """Run the scripts. ``copies`` has the signatures taken from another transaction, with their words there."""
        self.spend = spend
        self.words = (split_words(spend.unlock), split_words(lock))
        self.result: OwnScript | None = None
        """The outcome of both scripts; None if some word isn't Script."""
        with suppress(InvalidInput):
            self.result = spend.run(lock)
        copies = copies or {}
        self.labels = dict(self.result.labels if self.result else {})
        self.labels |= {item: f"old {word}" for item, word in copies.items()}
        self._tags = {f"0x{item.hex()}": (f"copied={word}",) for item, word in copies.items()}
        """The tags of the words that have any."""
        steps = self.result.trace.steps if self.result else ()
        self.steps: dict[Position, ScriptStep] = {Position(step.phase, step.position): step for step in steps}
        self.positions = [
            Position(script, count) for script, words in enumerate(self.words) for count in range(len(words) + 1)
        ]
        self.end = self._find_end()

    @property
    def is_valid(self) -> bool:
        """Whether the scripts open the lock."""
        return self.result is not None and not self.result.trace.error

    def _find_end(self) -> Position:
        """Return the position after the word that fails, or else the last one."""
        if self.result is None:
            faulty = (position for position in self.positions if position.words and not self._is_word(position))
            return next(faulty, self.positions[-1])
        return next((position for position in self.positions if position not in self.steps), self.positions[-1])

    def _get_word(self, position: Position) -> str:
        return self.words[position.script][position.words - 1]

    def _is_word(self, position: Position) -> bool:
        with suppress(InvalidInput):
            Assembler().assemble(self._get_word(position), str.encode if position.script == UNLOCK else None)
            return True
        return False

    def _name(self, position: Position) -> str:
        word = self._get_word(position)
        with suppress(ValueError):
            word = name_item(bytes.fromhex(word[2:]), self.labels) if word.startswith("0x") else word
        return truncate(word, WORD_CELLS)

    def _name_item(self, item: bytes) -> str:
        name = name_item(item, self.labels)
        return truncate(name if item in self.labels or len(name) <= ITEM_CELLS else item.hex(), ITEM_CELLS)

    def _is_skipped(self, position: Position) -> bool:
        before = self.steps.get(position._replace(words=position.words - 1))
        return before is not None and before.is_skipped

    def list_words(self, script: int, shown: Position) -> tuple[Part, ...]:
        """Return the words of a script, as they are at a position."""
        words = []
        for position in self.positions:
            if position.script != script or not position.words:
                continue
            state: State = "yours" if position == shown else "plain"
            if position == self.end <= shown and position not in self.steps:
                state = "broken"
            elif position < shown and self._is_skipped(position):
                state = "faded"
            tags = self._tags.get(self._get_word(position), ())
            words.append(Part(f"word {script} {position.words}", self._name(position), state, tags=tags))
        return tuple(words)

    def list_stack(self, shown: Position, *, marks_result: bool) -> tuple[Part, ...]:
        """Return the stack at a position; after a failure, as the failing word has found it."""
        reached = [position for position in self.steps if position <= shown]
        stack = self.steps[max(reached)].stack if reached else ()
        names = [*map(self._name_item, stack)]
        states: list[State] = ["plain"] * len(stack)
        if marks_result and stack and shown == self.positions[-1] and shown in self.steps:
            code = self.result.trace.code if self.result else ""
            states[-1] = RESULT_STATES.get(code, "plain")
        return tuple(Part(f"item {level} {name}", name, states[level]) for level, name in enumerate(names))

    def describe(self, shown: Position) -> Caption:
        """Return what has just happened at a position."""
        if self.result is None:
            if not self.end.words:
                return Caption("This isn't Script.", ("not-script",))
            return Caption(f"“{self._name(self.end)}” can't stand in this script.", ("not-script",))
        if shown < self.end:
            return Caption(self._describe_word(self.result, shown))
        if error := describe_error(self.result.trace):
            return Caption(truncate(f"It stays locked: {error}.", SENTENCE_CELLS), ("locked",))
        return Caption("True is on top, so the lock opens.", ("opens",))

    def _describe_word(self, result: OwnScript, shown: Position) -> str:
        """Return what the word before a position has done."""
        if not shown.words:
            return "The lock takes over the stack." if shown.script == LOCK else "The stack is empty at first."
        if self._is_skipped(shown):
            return f"{self._name(shown)} is skipped: its branch isn't taken."
        instruction = result.trace.phases[shown.script].instructions[shown.words - 1]
        if instruction.data is not None or self._get_word(shown).isdecimal():
            return f"{self._name(shown)} goes on top of the stack."
        return truncate(explain_instruction(instruction).replace("OP_", ""), SENTENCE_CELLS)
