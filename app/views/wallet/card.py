"""An account's balances for the figure ``wallet``, and the numbers behind them."""

from collections.abc import Sequence
from typing import Final

from app.base.entities import Entity
from app.base.formatting import format_coins, name_node, round_up
from app.base.models import NamedValue
from app.base.storage.accounts import WalletAccount
from app.figures.wallet import Asset
from app.run.payments.payment import format_signed
from app.views.wallet.balances import Balance
from app.views.wallet.holdings import Holding
from app.views.wallet.payment_history import describe_keys
from chain import units
from chain.simulation.world import World
from chain.units import COIN_SYMBOL, NodeId

SHOWN_DECIMALS: Final = 4


def build_asset(name: str, unit: str, amount: int, decimals: int, *, shown_decimals: int, change: str = "") -> Asset:
    """Return an amount of something with so many ``decimals``, rounded down to ``shown_decimals``."""
    whole, point, fraction = units.format_amount(amount, shown_decimals, decimals).partition(".")
    return Asset(f"asset {name}", unit, "plain", whole, fraction=point + fraction, change=change)


def list_assets(world: World, balance: Balance, holdings: Sequence[Holding]) -> tuple[Asset, ...]:
    """Return an account's coins, with what is on its way, and then its tokens."""
    ledger = world.setup.ledger
    under_way = balance.incoming + balance.returning - round_up(balance.held, ledger)
    change = f"{format_signed(under_way, ledger, SHOWN_DECIMALS)} on its way" if under_way else ""
    is_tiny = balance.confirmed < 10 ** (ledger.decimals - SHOWN_DECIMALS)
    shown = ledger.decimals if is_tiny else SHOWN_DECIMALS
    coins = build_asset("coins", COIN_SYMBOL, balance.confirmed, ledger.decimals, shown_decimals=shown, change=change)
    return coins, *map(_build_token_asset, holdings)


def _build_token_asset(holding: Holding) -> Asset:
    token = holding.token
    decimals = token.decimal_count
    change = f"−{token.format_whole(holding.outgoing)} on its way" if holding.outgoing else ""
    return build_asset(
        token.address.hex(), token.unit, holding.amount, decimals, shown_decimals=decimals, change=change
    )


def list_numbers(
    world: World, node: NodeId, account: WalletAccount, balance: Balance, holdings: Sequence[Holding]
) -> tuple[NamedValue, ...]:
    """Return what the figure leaves out, with all decimals."""
    ledger = world.setup.ledger
    tokens = (holding.token.write(holding.amount) for holding in holdings)
    return (
        NamedValue("balance", "balance", format_coins(balance.confirmed, ledger), "strong"),
        NamedValue("held", "pending out", format_coins(balance.held, ledger), note="at most"),
        NamedValue("spendable", "spendable", format_coins(balance.spendable, ledger), "strong"),
        NamedValue("incoming", "pending in", format_coins(balance.incoming, ledger)),
        NamedValue("nonce", "nonce", str(balance.next_nonce), note="of the next payment"),
        NamedValue("node", "via", name_node(world, node), "accent", entity=Entity("node", node)),
        NamedValue("key", "key", account.path or describe_keys(account)),
        *(NamedValue(f"token {index}", "token", token) for index, token in enumerate(tokens)),
    )
