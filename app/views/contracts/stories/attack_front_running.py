"""Front-running: a watcher copies an answer from the mempool and pays a higher tip; a sealed answer is safe."""

from typing import Final

from app.base.models import NamedValue, Tone
from app.views.contracts.exploits import Breakpoint, Exploit, build_attack_story
from app.views.contracts.reader import ContractReader, EmittedEvent, Story
from chain.economy.applications.attack_front_running import ANSWERS, PRIZE_COINS, ROUND_US, SEALED_US, SOLVER, WATCHER
from chain.ledger.actions import Call

OPENING: Final = "A founder puts up prizes for the answers to four puzzles."
ATTACKS: Final = (
    Exploit(
        title="the copied answer",
        person=WATCHER,
        label="puzzle_1",
        function="solve",
        is_success=True,
        stop=Breakpoint("puzzle_1", "solve", "send(msg.sender, prize)"),
        clue="The solver found the answer, but msg.sender is the watcher, who paid twice the tip.",
        due_us=ROUND_US,
        repair="Repaired in sealed_puzzle.vy: `def commit(` records a hash first.",
        beside=SOLVER,
    ),
    Exploit(
        title="the sealed answer holds",
        person=WATCHER,
        label="sealed_puzzle",
        function="reveal",
        is_success=False,
        stop=Breakpoint("sealed_puzzle", "reveal", '"not what you committed to"'),
        clue="The commitment includes the solver's address, so the same answer from anyone else has a different hash.",
        due_us=SEALED_US,
    ),
)
HEADLINES: Final = (
    "The first answer to get into a block wins; until then, everyone can read it in the mempool.",
    "The watcher copied the answer from the mempool, paid twice the tip and got in first.",
    "Copying a sealed answer did not help, because only the solver can reveal it.",
)
MAX_LINES: Final = 14


def build_story(reader: ContractReader) -> Story:
    fields = list[NamedValue]()
    orders = list[list[str]]()
    for label in (*(f"puzzle_{number}" for number in range(1, len(ANSWERS) + 1)), "sealed_puzzle"):
        solved = reader.find_last(label, names=("Solved",))
        name = label.replace("_", " ")
        if solved is None:
            fields.append(NamedValue(label, name, "open", "muted", note=f"{PRIZE_COINS} CR"))
            continue
        tone: Tone = "good" if solved.values["solver"] == reader.get_address(SOLVER) else "bad"
        answer = solved.values["answer"]
        fields.append(
            reader.build_holder_field(label, f"{name} won by", solved.values["solver"], tone, note=f"“{answer}”")
        )
        orders.append(_draw_order(reader, solved))
    lines = [line for order in orders[-2:] for line in order][:MAX_LINES]
    return build_attack_story(reader, HEADLINES, fields, drawing=lines)


def _draw_order(reader: ContractReader, solved: EmittedEvent) -> list[str]:
    """List the calls to the puzzles in a block in execution order, with their tips."""
    block = solved.interaction.block
    addresses = set(reader.application.addresses.values())
    lines = [f"block #{block.height}, in this order:"]
    for signed, receipt in zip(block.block.transactions, reader.world.ledger.receipts(block.hash), strict=True):
        if isinstance(signed.transaction.action, Call) and signed.transaction.action.contract in addresses:
            outcome = "gets the prize" if receipt.is_success else "fails"
            tip = signed.transaction.max_tip_per_gas
            lines.append(f"  {reader.name(signed.sender):10} tip {tip:4}  {outcome}")
    return lines
