"""Picking the choices of an input, and in particular nodes."""

from collections.abc import Collection, Iterator, Mapping, Sequence

from app.course.lesson import StepInput
from app.course.subjects.planning import list_entries
from app.course.subjects.subject import Moment
from app.figures.model import Pick
from chain.errors import InvalidInput


def list_picked(moment: Moment, key: str) -> list[str]:
    """Return the picked choices of an input, in the author's order; none without an input."""
    entered = moment.entries.get(key, "").split()
    return [choice for choice in moment.get_input(key).choices if choice in entered] if key else []


def toggle(field: StepInput, picked: Collection[str], choice: str) -> list[str]:
    """Return the picked choices once one is taken or given back. They may be more than the input allows."""
    if not field.takes_several:
        return [choice]
    return [other for other in field.choices if (other in picked) != (other == choice)]


def toggle_with_room(field: StepInput, picked: Sequence[str], choice: str) -> list[str]:
    """Return the same, except that the first of the picked makes room when the input is full."""
    is_full = choice not in picked and len(picked) == field.most
    return toggle(field, picked[1:] if is_full else picked, choice)


class NodeInput:
    """Nodes that the run doesn't have are left out, so that dice can decide the size of the network."""

    def __init__(self, moment: Moment, key: str, among: Collection[int] = ()) -> None:
        """If ``among`` has any nodes, only those count. Raises InvalidInput."""
        self.input = field = moment.get_input(key)
        meanings = field.meanings or {entry: entry for entry in list_entries(field)}
        numbers = {entry: meaning.removeprefix("n") for entry, meaning in meanings.items()}
        if not all(number.isdecimal() for number in numbers.values()):
            raise InvalidInput("pick", key, "an input whose values are nodes, such as n03 or 3", is_key=True)
        present = among or range(moment.world.node_count)
        self.keys = {int(number): entry for entry, number in numbers.items() if int(number) in present}
        """The entry for each node."""
        entry = moment.entries.get(key, "")
        chosen = entry.split() if field.takes_several else [entry]
        self.picked = [node for node, own in self.keys.items() if own in chosen]

    def build_picks(self, labels: Mapping[int, str]) -> Iterator[Pick]:
        """Yield the control ``node-3`` for each node with a label. Once the input is full, only for picked ones."""
        field = self.input
        picked = [self.keys[node] for node in self.picked]
        for node, key in self.keys.items():
            toggled = toggle(field, picked, key)
            if node in labels and len(toggled) <= field.most:
                sets = {field.key: " ".join(toggled)}
                yield Pick(id=f"node-{node}", label=labels[node], sets=sets, is_on=key in picked)
