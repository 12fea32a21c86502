"""Re-entrancy: a contract withdraws again while a bank is still paying it; the repaired bank reverts."""

from collections.abc import Sequence
from typing import Final

from msgspec.structs import replace

from app.base.formatting import format_count, plural
from app.base.models import NamedValue
from app.figures.code import CodeFigure
from app.run.cache import per_world
from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.debugger import open_debugger
from app.views.contracts.call_figures import Replay
from app.views.contracts.exploits import Breakpoint, DetectedExploit, Exploit, build_attack_story, find_attacks
from app.views.contracts.function_calls import Stop, list_statements, list_stops
from app.views.contracts.reader import Chart, ContractReader, EmittedEvent, Story, build_series
from chain.economy.applications.attack_reentrancy import ROBBED_US, THIEF, TRIED_US
from chain.units import Hash

OPENING: Final = "Two banks open, and a thief deploys a contract to attack each of them."
ATTACKS: Final = (
    Exploit(
        title="the bank is robbed",
        person=THIEF,
        label="thief",
        function="rob",
        is_success=True,
        stop=Breakpoint("naive_vault", "withdraw", "raw_call(msg.sender", 1),
        clue="The thief withdraws again before the first withdrawal has updated the balance.",
        due_us=ROBBED_US,
        repair="Repaired in fixed_vault.vy: `self.balances[msg.sender] = 0` before the call.",
    ),
    Exploit(
        title="the repaired bank holds",
        person=THIEF,
        label="second_thief",
        function="rob",
        is_success=False,
        stop=Breakpoint("fixed_vault", "withdraw", "raw_call(msg.sender"),
        clue=(
            "The balance is set to 0 before the coins are sent, and a lock reverts everything if a second withdrawal "
            "is attempted."
        ),
        due_us=TRIED_US,
    ),
)
HEADLINES: Final = (
    "Savers use two banks; one of them sends coins before it updates the balance.",
    "The naive bank paid out the same savings again and again, and can no longer pay what it owes.",
    "The repaired bank updates the balance before it pays, so the same exploit was reverted.",
)
BANKS: Final = {"naive": "naive bank", "fixed": "repaired bank"}
SHOWN_LINES: Final = 4
_replays = per_world(dict[Hash, tuple[CodeFigure, ...]])


def build_story(reader: ContractReader) -> Story:
    robbed = reader.list_events("thief", "Robbed")
    fields = list[NamedValue]()
    lines = []
    for key, name in BANKS.items():
        bank = f"{key}_vault"
        has = reader.get_coins(bank)
        owes = _compute_owed(reader.list_events(bank))
        fields.append(
            NamedValue(
                key, name, reader.coins(has, 2), "good" if has >= owes else "bad", note=f"owes {reader.coins(owes, 2)}"
            )
        )
        lines.append(build_series(name, reader.add_up(reader.list_amounts(bank, Deposited=1, Withdrawn=-1), has)))
    loot = sum(robbery.values["loot"] - robbery.values["stake"] for robbery in robbed[:1])
    fields += [
        NamedValue("loot", "stolen", reader.coins(loot, 2) if robbed else "nothing yet", "bad" if robbed else "muted"),
        NamedValue("calls", "withdrawn", plural(reader.read("thief", "calls"), "time") if robbed else "–", "muted"),
        NamedValue("failed", "refused", format_count(len(reader.list_failures("naive_vault")))),
    ]
    chart = Chart("Coins in the banks", tuple(lines), "CR")
    story = build_attack_story(reader, HEADLINES, fields, charts=(chart,))
    attempts = find_attacks(reader.simulation, reader.at_us)
    figures = _replay(reader, attempts[-1]) if attempts else (_show_source(reader),)
    has_failed = bool(attempts) and not attempts[-1].attack.is_success  # which only its end shows
    first = len(figures) - 1 if has_failed else 0
    return story._replace(figures=figures, first_figure=first, main_fields=(*BANKS, "loot"))


def _compute_owed(events: list[EmittedEvent]) -> int:
    """Return the sum of deposits since each person's last withdrawal, which always takes everything."""
    owed: dict[bytes, int] = {}
    for event in events:
        who = event.values["who"]
        owed[who] = owed.get(who, 0) + event.values["amount"] if event.name == "Deposited" else 0
    return sum(owed.values())


def _replay(reader: ContractReader, attempt: DetectedExploit) -> tuple[CodeFigure, ...]:
    """Return the source of the bank that was attacked, at each of the nested calls."""
    known = _replays(reader.world)
    block = attempt.interaction.block
    if block.hash not in known:
        bank = attempt.attack.stop.label
        debugger = open_debugger(reader.world, block.hash, attempt.interaction.position, ContractLibrary())
        stops = list_stops(debugger, bank, "withdraw", reader.ledger)
        replay = _build_replay(reader, bank, stops)
        known[block.hash] = tuple(replay.build_code(index, "stop") for index in range(len(stops)))
    return known[block.hash]


def _show_source(reader: ContractReader) -> CodeFigure:
    source = _build_replay(reader, "naive_vault").build_code(0, "stop")
    return replace(source, sentence="This is how the naive bank pays out a saver's coins.")


def _build_replay(reader: ContractReader, bank: str, stops: Sequence[Stop] = ()) -> Replay:
    statements = list_statements(bank, "withdraw")[: SHOWN_LINES + 1]
    return Replay("withdraw", statements, stops, reader.holders, thief="reentrancy_thief")
