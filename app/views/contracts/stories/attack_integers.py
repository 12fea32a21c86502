"""Integers: an overflow creates tokens out of nothing; the safe token reverts."""

from typing import Final

from app.base.formatting import format_count
from app.base.models import NamedValue
from app.views.contracts.exploits import Breakpoint, Exploit, build_attack_story
from app.views.contracts.reader import ContractReader, Story
from chain.economy.applications.attack_integers import FORGED, FORGED_US, STRANGER, TOKENS, TRIED_US

OPENING: Final = "Two tokens are deployed. They handle multiplication differently."
ATTACKS: Final = (
    Exploit(
        title="tokens out of nothing",
        person=STRANGER,
        label="round_token",
        function="transfer_all",
        is_success=True,
        stop=Breakpoint("round_token", "transfer_all", "unsafe_mul"),
        clue="2 × 2²⁵⁵ overflows to 0 on the stack, so a balance of zero is enough.",
        due_us=FORGED_US,
        repair="Repaired in integer_fix.vy: `len(receivers) * amount` reverts instead.",
    ),
    Exploit(
        title="the safe token holds",
        person=STRANGER,
        label="safe_token",
        function="transfer_all",
        is_success=False,
        stop=Breakpoint("safe_token", "transfer_all", ""),
        clue="The product does not fit in 256 bits, so the overflow check reverts the call.",
        due_us=TRIED_US,
    ),
)
HEADLINES: Final = (
    "Holders pay each other in two tokens; one of them does not check for overflow.",
    "A stranger who owned nothing sent 2²⁵⁶ tokens, because the contract computed a total of 0.",
    "The safe token checks each multiplication, so the call reverted.",
)
SUMS: Final = (
    "  2 receivers × 2²⁵⁵ tokens each",
    "= 2²⁵⁶, just too big for 256 bits",
    "= 0 in round_token",
    "= a revert in safe_token",
)


def build_story(reader: ContractReader) -> Story:
    fields = list[NamedValue]()
    for token in TOKENS:
        owned = sum(reader.read(token, "balances", signer.address) for signer in reader.application.signers)
        total = reader.read(token, "total")
        shown = format_count(owned) if owned < FORGED else f"2²⁵⁶ + {format_count(owned - 2 * FORGED)}"
        fields += [
            NamedValue(f"{token}-total", f"{token.replace('_', ' ')} issued", format_count(total)),
            NamedValue(f"{token}-owned", "owned by all", shown, "good" if owned == total else "bad"),
            NamedValue(
                f"{token}-moves", "transfers", format_count(len(reader.list_events(token, "Transfer"))), "muted"
            ),
        ]
    return build_attack_story(reader, HEADLINES, fields, drawing=SUMS)
