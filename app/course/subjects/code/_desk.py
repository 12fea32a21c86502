"""The figure of scripts: one attempt at one position, with the controls that change it."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import plural
from app.course.subjects.code._plan import Plan
from app.course.subjects.code._spends import LOCK, UNLOCK, Position, Run, Search
from app.course.subjects.subject import Moment
from app.figures.code import RUN, TEXT, CodeFigure, Script, Tab
from app.figures.model import Caption, Control, Drag, Entries, Part, Pick, State, Type
from app.views.explorer.inspector.adversary import LAST_HEIGHT, Spend
from app.views.explorer.inspector.assembler import ALLOWS_LOCK_TIME, SHOP, split_words

INPUTS: Final = ("unlock", "lock")
VIEW: Final = "script-view"
"""The entry for the tab and the position that are shown."""
JUDGED: Final = "script-judged"
"""The entry for the scripts that were last committed, so that their trials can still be looked through."""
TYPING: Final = "script-typing"
FAR: Final = 999
"""A number of words that lies beyond the end of any script."""


class Attempt(NamedTuple):
    """What a tab shows."""

    label: str
    state: State
    run: Run | None = None
    verdict: Caption | None = None
    person: str = ""
    """Whose attempt it is, unless it is the learner's."""


def build_figure(plan: Plan, moment: Moment) -> CodeFigure:
    """Return the learner's own attempt; after a commit, the first to look at of all attempts."""
    unlock = moment.entries.get("unlock", "")
    lock = moment.entries.get("lock", "") if "lock" in plan.words else plan.lock
    own = Run(lock, Spend(unlock, plan.lock_time, ALLOWS_LOCK_TIME, SHOP))
    both = f"{unlock}\n{lock}"
    is_known = moment.entries.get(JUDGED) == both
    if moment.phase == "trying" and not is_known:
        attempts = [Attempt("Yours", "yours", own), *(Attempt(trial.label, "pending") for trial in plan.trials)]
        first = INPUTS.index(next(iter(plan.words)))
        _, position = _read_view(moment) or (0, Position(first, FAR))
        return _Desk(plan, moment, attempts, tab=0, position=position, kept={}).build()
    attempts = [*_iter_attempts(plan, own, lock)]
    faults = [tab for tab, attempt in enumerate(attempts) if attempt.state == "broken"]
    worst = 0 if 0 in faults else max(faults, default=len(attempts) - 1)
    tab, position = (is_known and _read_view(moment)) or (worst, (attempts[worst].run or own).end)
    return _Desk(plan, moment, attempts, min(tab, len(attempts) - 1), position, kept={JUDGED: both}).build()


def _iter_attempts(plan: Plan, own: Run, lock: str) -> Iterator[Attempt]:
    is_faulty = own.result is None or not (own.is_valid or plan.is_test)
    yield Attempt("Yours", "broken" if is_faulty else "yours", own)
    model = own.spend
    for trial in plan.trials:
        search = Search.run(trial, lock, own.spend.unlock)
        spend = search.finding.spend
        run = Run(lock, spend) if spend else search.imitate(lock, model)
        model = spend if trial.owner and spend else model
        state: State = "holds" if search.is_passed else "broken"
        yield Attempt(search.name_outcome(), state, run, search.describe(), trial.person)


def _read_view(moment: Moment) -> tuple[int, Position] | None:
    with suppress(ValueError):
        tab, script, count = (max(0, int(word)) for word in moment.entries.get(VIEW, "").split())
        return tab, Position(min(script, LOCK), count)
    return None


def _write_view(tab: int, position: Position) -> str:
    return f"{tab} {position.script} {position.words}"


@dataclass
class _Desk:
    """One attempt at one position, and the controls that lead on from there."""

    plan: Plan
    moment: Moment
    attempts: list[Attempt]
    tab: int
    position: Position
    kept: Entries
    """What every control sets."""

    def __post_init__(self) -> None:
        run = self.attempts[self.tab].run
        assert run is not None
        self.run = run
        self.is_draft = self.tab == 0 and self.plan.is_test and "unlock" not in self.plan.words
        """Whether the lock is only written: there is no script to try it with."""
        self.positions = [position for position in run.positions if position.script == LOCK or not self.is_draft]
        reached = (position for position in self.positions if position <= self.position)
        self.position = max(reached, default=self.positions[0])
        editable = self.editable = [INPUTS.index(key) for key in self.plan.words] if self.moment.is_open else []
        edited = self.position.script if self.position.script in editable else next(iter(editable), UNLOCK)
        is_within = edited == self.position.script
        self.caret = Position(edited, self.position.words if is_within else len(run.words[edited]))
        self.is_editing = bool(editable) and self.tab == 0

    def build(self) -> CodeFigure:
        run = self.run
        keys = [*self._iter_keys()] if self.is_editing else []
        controls = (*self._iter_tabs(), *self._iter_scripts(), self._build_scale(), *(control for _, control in keys))
        tabs = (
            Tab(f"tab {tab}", label, state, tab == self.tab) for tab, (label, state, *_) in enumerate(self.attempts)
        )
        caption = self._describe()
        scripts = (LOCK,) if self.is_draft else (UNLOCK, LOCK)
        return CodeFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=controls,
            focus=keys[0][1].id if keys else RUN,
            tabs=tuple(tabs) if len(self.attempts) > 1 else (),
            scripts=tuple(map(self._build_script, scripts)),
            stack=() if self.is_draft else run.list_stack(self.position, marks_result=self.tab == 0),
            keys=tuple(key for key, _ in keys if key),
            stops=tuple(Part(f"stop {index}", str(index), "plain") for index in range(len(self.positions))),
        )

    def _describe(self) -> Caption:
        verdict = self.attempts[self.tab].verdict
        return verdict if verdict and self.position >= self.run.end else self._describe_word()

    def _describe_word(self) -> Caption:
        if self.is_draft and self.run.result is not None:
            return Caption(f"The cursor is after {self.position.words} of {plural(len(self.run.words[LOCK]), 'word')}.")
        return self.run.describe(self.position)

    def _view(self, tab: int, position: Position) -> Entries:
        return self.kept | {VIEW: _write_view(tab, position)}

    def _build_script(self, script: int) -> Script:
        caret = self.caret.words if self.is_editing and self.caret.script == script else None
        words = self.run.list_words(script, self.position)
        if self.is_draft and self.run.result is not None:
            words = tuple(
                replace(word, state="yours" if count == caret else "plain") for count, word in enumerate(words, 1)
            )
        state: State = "plain" if caret is None else "yours"
        if script == LOCK:
            return Script("lock", "Lock", state, words, caret)
        attempt = self.attempts[self.tab]
        own_title = "Your test" if self.plan.is_test else "Unlocking script"
        title = f"{attempt.person}'s script" if self.tab else own_title
        if lock_time := self.run.spend.lock_time:
            title += f", after block {lock_time}" if lock_time <= LAST_HEIGHT else f", lock time {lock_time}"
        return Script("unlock", title, attempt.state if self.tab else state, words, caret)

    def _iter_tabs(self) -> Iterator[Pick]:
        for tab, (label, _, run, *_) in enumerate(self.attempts if self.kept and len(self.attempts) > 1 else ()):
            assert run is not None
            yield Pick(id=f"tab {tab}", label=f"Show: {label}", sets=self._view(tab, run.end), is_on=tab == self.tab)

    def _iter_scripts(self) -> Iterator[Pick]:
        for script in self.editable:
            field = self.moment.get_input(INPUTS[script])
            label = f"{field.label}: {self.moment.entries.get(field.key) or 'empty'}. Change it"
            yield Pick(id=field.key, label=label, sets=self._view(0, Position(script, FAR)))

    def _build_scale(self) -> Drag:
        positions = self.positions
        return Drag(
            id=RUN,
            label="Step",
            sets=self.kept,
            key=VIEW,
            value=positions.index(self.position),
            least=0,
            most=len(positions) - 1,
            text=self._describe_word().sentence,
            stops=tuple(_write_view(self.tab, position) for position in positions),
        )

    def _iter_keys(self) -> Iterator[tuple[Part | None, Control]]:
        script, count = self.caret
        field = self.moment.get_input(INPUTS[script])
        if self.moment.entries.get(TYPING):
            text = self.moment.entries.get(field.key, "")
            sets = self._view(0, Position(script, FAR))
            yield None, Type(id=TEXT, label=field.label, sets=sets, key=field.key, value=text, letters=field.letters)
            yield self._build_key("Pick words", "Pick words", "faded", {TYPING: ""})
            return
        before = self.run.words[script][:count]
        after = self.run.words[script][count:]
        for word in dict.fromkeys(split_words(self.plan.words[INPUTS[script]])):
            text = " ".join((*before, word, *after))
            edit = {field.key: text} | self._view(0, Position(script, count + 1))
            yield self._build_key(word, word, "plain", edit if len(text) <= field.letters else {})
        shorter = {field.key: " ".join((*before[:-1], *after))} | self._view(0, Position(script, len(before[:-1])))
        yield self._build_key("Delete", "Delete", "faded", shorter)
        yield self._build_key("Type", "Type", "faded", {TYPING: "yes"})

    def _build_key(self, name: str, label: str, state: State, sets: Entries) -> tuple[Part, Pick]:
        """Return a key and its control. Its id comes from ``name``, so that its label can change."""
        key = Part(f"key {name}", label, state)
        return key, Pick(id=key.id, label=label, sets=self._view(0, self.position) | sets)
