"""Explanations of input errors, and advice for refused payments."""

from collections.abc import Mapping
from pathlib import Path
from types import MappingProxyType
from typing import Final

from app.base.commands import name_entry, name_key, name_keys
from app.base.storage.errors import DamagedFile, NewerFile, StorageError
from app.base.text import clean
from chain.errors import (
    ChainroomError,
    InvalidInput,
    KeyMistake,
    RuleBroken,
    WrongValue,
    describe_error,
)
from chain.schema import UnknownKey

ADVICE: Final[Mapping[str, str]] = MappingProxyType(
    {
        "access/kind": f"start a private network ({name_key('run.new')})",
        "command/byzantine": "choose a node that proposes blocks or votes",
        "command/hash-rate": "choose a miner",
        "command/link": "choose two nodes with a line between them",
        "command/online": f"choose another node, or press {name_key('go.network')}, then enter, to see what it can do",
        "command/propose": "wait for the next block",
        "command/proposer": "choose a node that proposes blocks",
        "command/stake": f"start a network with proof of stake ({name_key('run.new')})",
        "command/traffic": "start a network in which people pay each other, such as classroom",
        "faucet/busy": "wait until some of its payments are in blocks",
        "access/send": f"press {name_keys('go.access', 'access.own')}, to allow your accounts to send. This takes "
        "effect within the next few blocks. Then try again",
        "ledger/balance": "send less (type max to leave just the fee), or press "
        f"{name_keys('go.wallet', 'wallet.faucet')}, for coins from the faucet (in a field, press esc first)",
        "ledger/locked": "wait until the account unlocks",
        "ledger/nonce": "send it again, and the wallet will use the next nonce",
        "ledger/fee-cap": "choose a higher fee, such as fast",
        "ledger/memo": "write a shorter memo",
        "ledger/signature": "check that the account is yours and that the wallet belongs to this run",
        "ledger/chain-id": "create it again in this run, as it was signed for another one",
        "ledger/policy": f"collect the missing signatures: press {name_entry('Partially signed payment')}",
        "ledger/recipient": "check the recipient's address",
        "mempool/full": "choose a higher fee, or wait until blocks have cleared the mempool",
        "mempool/known": "wait, as the node already has it",
        "mempool/replacement": f"wait for the pending one, or select it in the wallet's history and press "
        f"{name_key('wallet.speed-up')} to offer a higher fee",
        "node/online": f"restart the node on the network screen ({name_key('go.network')}), or send from another one",
    }
)


def get_advice(rule: str) -> str:
    """Return advice for a broken rule, or an empty string."""
    advice = ADVICE.get(rule, "")
    checked = "Every node checks this. " if rule.startswith("ledger/") else ""
    return f"{checked}What to do: {advice}." if advice else ""


def describe_barred(account_label: str) -> str:
    """Explain the rule access/send. Its own message, which is recorded, lists addresses."""
    return f"{account_label} doesn't have permission to send on this private network."


def explain_mistake(error: ChainroomError, limit: int = 120) -> str:
    """Return an error as text, without file paths and with at most ``limit`` cells of the user's input."""
    first = error.list_mistakes()[0]
    is_single = isinstance(error, InvalidInput) and not error.has_own_message and len(error.list_mistakes()) == 1
    if is_single and isinstance(first, WrongValue) and isinstance(first.value, str):
        return first._replace(value=clean(first.value, limit)).describe()
    if isinstance(error, RuleBroken):
        return error.message
    if isinstance(error, StorageError) and Path(error.where).suffix == ".json":
        return error.describe() if isinstance(error, DamagedFile | NewerFile) or error.is_about_file else error.reason
    return describe_error(error)


def explain_beside_field(error: ChainroomError) -> str:
    """Return an error for a place where the field's name and its input are already in view."""
    first = error.list_mistakes()[0]
    is_about_value = isinstance(first, WrongValue | KeyMistake) and not isinstance(first, UnknownKey)
    if is_about_value and first.allowed:
        return f"It {first.state_requirement()}"
    return explain_mistake(error)
