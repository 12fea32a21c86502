"""The playgrounds: small experiments with hashes, nonces, signatures, Merkle trees, keys and coins.

They are pure functions from typed texts to output lines. They never touch a wallet or the run: keys are derived from
what is typed or rolled.
"""

import re
from collections.abc import Callable
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from app.base.formatting import count_zeros, plural
from app.base.models import Tone
from app.base.text import clean
from app.course.playgrounds import exercises, mysteries
from app.course.playgrounds.exercises import DOMAIN, make_play_key
from app.course.playgrounds.fields import OutputLine, Values, read_number
from app.figures.hash import HASH_BITS, count_flipped
from app.run.actions.backups import build_path, restore_key
from app.run.cache import per_world
from chain.crypto.hashing import digest
from chain.crypto.merkle import build_proof, compute_levels, verify_proof
from chain.crypto.signatures import get_public_key
from chain.errors import ChainroomError, describe_error
from chain.rules_version import RULES_VERSION
from chain.wallet.address import compute_address, encode_address
from chain.wallet.derivation import DEFAULT_PATH, derive_key
from chain.wallet.message_signing import is_valid_bytes, sign_bytes
from chain.wallet.mnemonic import ENTROPY_BYTES, build_phrase, check_phrase, complete_word, to_seed
from chain.wallet.secret import Secret

MAX_NONCE: Final = 10**15
MAX_ZEROS: Final = 8
MAX_LEAVES: Final = 64
LOG_COLUMNS: Final = 4
PHRASE_WORDS: Final = 12
MAX_CANDIDATES: Final = 16
RULES: Final = "rules"
"""Key under which the values hold the rules version of a lesson's run."""
get_typed: Final = per_world(dict[str, str])
"""What the user of a run has typed, such as ``{"nonce-zeros": "3"}``."""


class Box(NamedTuple):
    """An input field."""

    key: str
    label: str
    value: str
    """The initial text."""


class Playground(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An experiment, read from playground.toml."""

    key: str
    tab: str
    title: str
    lead: str
    """What to notice."""
    boxes: tuple[Box, ...]
    buttons: tuple[tuple[str, str], ...] = ()
    """Action and label of each button."""
    drawn: frozenset[str] = frozenset()
    """The labels of the lines that its figure shows. Lessons can ask for them like any other."""
    is_exercise: bool = False
    """Whether it appears only in the lessons that name it."""
    is_for_bitcoin: bool = False
    """Whether it is in app/course/playgrounds/bitcoin.py."""

    def compute(self, values: Values) -> tuple[OutputLine, ...]:
        """Return the output for the input values."""
        try:
            if self.is_for_bitcoin:
                from app.course.playgrounds.bitcoin import COMPUTES

                return COMPUTES[self.key](values)
            return _COMPUTES[self.key](values)
        except ChainroomError as error:
            return (OutputLine("problem", clean(str(error), 200), "bad", clean(describe_error(error), 200)),)


def hash_text(text: str, rules_version: int = RULES_VERSION) -> bytes:
    """Return the SHA-256 of a text. Runs under earlier rules keep their hash, which answers depend on."""
    data = text.encode("utf-8", "replace")
    return digest(DOMAIN, data) if rules_version < 4 else sha256(data).digest()


def hash_in_run(values: Values, text: str) -> bytes:
    """Return the hash of a text under the rules that a playground's values name."""
    return hash_text(text, int(values.get(RULES, RULES_VERSION)))


# Hash ------------------------------------------------------------------------------------------------------------


def _compute_hash(values: Values) -> tuple[OutputLine, ...]:
    text = values["text"]
    other = values["other"]
    first = hash_in_run(values, text)
    second = hash_in_run(values, other)
    flipped = count_flipped(first, second)
    tone: Tone = "warning" if flipped else "good"
    return (
        OutputLine("hash", first.hex(), "strong"),
        OutputLine("other", second.hex(), "strong"),
        OutputLine("differ in", f"{flipped} of {HASH_BITS} bits ({flipped * 100 // HASH_BITS} %)", tone),
        OutputLine("", "One letter changes about half of the bits: the avalanche effect.", "muted"),
        OutputLine("", "This is SHA-256, the same as: printf %s 'your text' | sha256sum", "muted"),
    )


# Nonce -----------------------------------------------------------------------------------------------------------


def hunt(text: str, nonce: int, tries: int, zeros: int, rules_version: int = RULES_VERSION) -> int:
    """Return the first nonce whose hash has enough zeros, starting at ``nonce``, or else the best of ``tries``."""
    best = nonce
    best_zeros = -1
    for number in range(nonce, nonce + tries):
        found = count_zeros(hash_text(f"{text}{number}", rules_version).hex())
        if found > best_zeros:
            best = number
            best_zeros = found
        if found >= zeros:
            break
    return best


def _compute_nonce(values: Values) -> tuple[OutputLine, ...]:
    text = values["text"]
    nonce = read_number(values["nonce"], 0, MAX_NONCE)
    wanted = read_number(values["zeros"], 0, MAX_ZEROS)
    found = hash_in_run(values, f"{text}{nonce}")
    zeros = count_zeros(found.hex())
    tries = f"{16**wanted:,}".replace(",", " ")
    is_found = zeros >= wanted
    words = f"✓ {plural(zeros, 'zero')}: enough" if is_found else f"✗ {zeros} of {plural(wanted, 'zero')}"
    return (
        OutputLine("hashed", f"{clean(text, 60)}{nonce}", "muted"),
        OutputLine("hash", found.hex(), "strong"),
        OutputLine("verdict", words, "good" if is_found else "bad"),
        OutputLine(
            "on average", f"{tries} tries for {plural(wanted, 'zero')}: each further zero takes 16 times as many"
        ),
        OutputLine("", "Only trial and error finds a nonce. Checking it takes one hash.", "muted"),
    )


# Sign ------------------------------------------------------------------------------------------------------------


def _compute_signature(values: Values) -> tuple[OutputLine, ...]:
    key = make_play_key(values["name"])
    public_key = get_public_key(key.reveal())
    signed, shown = (values[key].encode("utf-8", "replace") for key in ("signed", "shown"))
    signature = sign_bytes(key, DOMAIN, signed)
    holds = is_valid_bytes(public_key, DOMAIN, shown, signature)
    verdict = "✓ valid: exactly these words were signed" if holds else "✗ not valid: other words were signed"
    return (
        OutputLine("public key", public_key.hex(), "accent"),
        OutputLine("address", encode_address(compute_address(public_key)), "accent"),
        OutputLine("signature", signature.hex()[:64], "strong"),
        OutputLine("verdict", verdict, "good" if holds else "bad"),
    )


# Merkle tree -----------------------------------------------------------------------------------------------------


def split_leaves(text: str) -> list[str]:
    """Return the leaves in a text, with commas between them."""
    return [leaf.strip() for leaf in text.split(",") if leaf.strip()][:MAX_LEAVES]


def build_levels(text: str) -> tuple[tuple[str, ...], ...]:
    """Return the tree over the leaves in a text, hashes shortened, leaves first."""
    levels = compute_levels([leaf.encode("utf-8", "replace") for leaf in split_leaves(text)])
    return tuple(tuple(node.hex()[:4] for node in level) for level in levels)


def _compute_merkle(values: Values) -> tuple[OutputLine, ...]:
    leaves = split_leaves(values["leaves"])
    if not leaves:
        return (OutputLine("", "Type some words, separated by commas.", "muted"),)
    data = [leaf.encode("utf-8", "replace") for leaf in leaves]
    index = read_number(values["place"], 1, len(leaves)) - 1
    root = compute_levels(data)[-1][0]
    proof = build_proof(data, index)
    holds = verify_proof(root, data[index], proof)
    return (
        OutputLine("root", root.hex(), "strong"),
        OutputLine(
            "proof", f"{len(proof.path)} hashes show that “{clean(leaves[index], 30)}” is one of {len(leaves)} leaves"
        ),
        *(OutputLine(f"  {number}", sibling.hex(), "accent") for number, sibling in enumerate(proof.path, 1)),
        OutputLine("verdict", "✓ the path leads to the root" if holds else "✗ it does not", "good" if holds else "bad"),
    )


# From entropy to an address --------------------------------------------------------------------------------------


def _compute_keys(values: Values) -> tuple[OutputLine, ...]:
    digits = "".join(values["entropy"].split())
    if not re.fullmatch(r"[0-9a-fA-F]*", digits) or len(digits) / 2 not in ENTROPY_BYTES:
        sizes = ", ".join(str(size * 2) for size in ENTROPY_BYTES)
        return (
            OutputLine("problem", f"Entropy needs {sizes} hexadecimal digits. Press a button to roll some.", "bad"),
        )
    entropy = bytes.fromhex(digits)
    phrase = check_phrase(build_phrase(entropy).reveal())
    seed = to_seed(phrase, Secret(values["passphrase"]))
    key = derive_key(seed, values["path"].strip() or DEFAULT_PATH)
    words = phrase.text.reveal().split()
    bits = len(entropy) * 8
    public_key = get_public_key(key.private_key.reveal())
    return (
        OutputLine("1 entropy", f"{bits} bits and a checksum of {bits // 32}: {len(words)} numbers of 11 bits"),
        OutputLine("2 words", " ".join(words)),
        OutputLine("3 seed", f"{seed.reveal().hex()[:64]}…"),
        OutputLine("4 key", key.private_key.reveal().hex()),
        OutputLine("5 public", public_key.hex()),
        OutputLine("6 address", encode_address(compute_address(public_key))),
    )


# Coins -----------------------------------------------------------------------------------------------------------


def _compute_coins(values: Values) -> tuple[OutputLine, ...]:
    coins = [read_number(digits, 0, 10**9) for digits in re.findall(r"\d+", values["coins"])[:MAX_LEAVES]]
    price = read_number(values["price"], 1, 10**9)
    balance = sum(coins)
    if price > balance:
        return (OutputLine("problem", f"{price} is more than all your coins together: {balance}", "bad"),)
    count = next(number for number in range(len(coins) + 1) if sum(coins[:number]) >= price)
    change = sum(coins[:count]) - price
    kept = [coin for coin in (*coins[count:], change) if coin]
    total = f" = {balance - price}" if len(kept) > 1 else ""
    return (
        OutputLine("unspent outputs, as in Bitcoin", "", "muted"),
        OutputLine("spent", " + ".join(map(str, coins[:count])), "bad"),
        OutputLine("new", f"{price} for the shop", "accent"),
        OutputLine("change", f"{change} back to you, as a new coin" if change else "none: the exact amount", "good"),
        OutputLine("you have", " + ".join(map(str, kept or [0])) + total, "strong"),
        OutputLine("", "No balance is stored anywhere: a wallet adds up your coins.", "muted"),
        OutputLine("", ""),
        OutputLine("an account, as here and in Ethereum", "", "muted"),
        OutputLine("balance", f"{balance - price} (before: {balance})", "strong"),
        OutputLine("nonce", "goes up by 1, so that the payment can't be sent again", "good"),
    )


# Exercises -------------------------------------------------------------------------------------------------------


def _compute_forgery(values: Values) -> tuple[OutputLine, ...]:
    forgery = exercises.forge(values["message"], values["signature"], values["sender"])
    sender = clean(values["sender"].strip(), 20)
    if forgery.is_valid:
        verdict = OutputLine("verdict", f"✓ valid: {sender}'s key signed this message", "good")
    else:
        verdict = OutputLine("verdict", f"✗ invalid: not {sender}'s signature of this message", "bad")
    copies = exercises.SIGNED_MESSAGES.items()
    return (
        *(OutputLine(number, f"{exercises.VICTIM}'s signature of “{message}”") for number, message in copies),
        OutputLine(exercises.OWN_SIGNATURE, f"a new signature, made with {exercises.FORGER}'s private key"),
        OutputLine("signature", f"{forgery.signature.hex()[:32]}…", "strong"),
        OutputLine("public key", f"{forgery.public_key.hex()[:32]}…", "accent"),
        verdict,
    )


def _compute_restored(values: Values) -> tuple[OutputLine, ...]:
    last = values["last"].strip().lower()
    candidates = complete_word(last, "english")
    if last and last not in candidates and len(candidates) > 1:
        return (OutputLine("word 12", f"could be: {', '.join(candidates[:MAX_CANDIDATES])}", "warning"),)
    words = exercises.join_words(values)
    if (count := len(words.split())) < PHRASE_WORDS:  # not a mistake yet
        return (OutputLine("words", f"{count} of {PHRASE_WORDS} so far", "muted"),)
    account = read_number(values["account"], 0, exercises.MAX_ACCOUNT)
    key = restore_key(words, values["passphrase"], account)
    return (
        OutputLine("checksum", "✓ these words are a valid recovery phrase", "good"),
        OutputLine("path", build_path(account), "muted"),
        OutputLine("address", encode_address(compute_address(get_public_key(key.reveal()))), "strong"),
    )


def _compute_proof(values: Values) -> tuple[OutputLine, ...]:
    amounts = exercises.read_numbers(values["block"])
    claimed = read_number(values["amount"], 0, exercises.MAX_AMOUNT)
    proof = exercises.check_proof(amounts, values["leaf"], claimed, values["siblings"])
    leaves = proof.levels[0]
    if proof.is_valid:
        verdict = OutputLine("verdict", "✓ valid: the siblings lead to the root", "good")
    else:
        verdict = OutputLine("verdict", "✗ invalid: no path from this leaf to the root", "bad")
    path = " → ".join(f"+{name} {reached.hex()[:8]}" for name, reached in proof.steps)
    return (
        OutputLine("root", proof.root.hex()[:8], "strong"),
        OutputLine("leaves", " ".join(f"{name}={amount}" for name, amount in zip(leaves, amounts, strict=True))),
        OutputLine("your path", path or "no siblings yet", "accent"),
        verdict,
    )


def _compute_spending(values: Values) -> tuple[OutputLine, ...]:
    inputs = exercises.read_numbers(values["inputs"])
    price = read_number(values["price"], 0, exercises.MAX_AMOUNT)
    change = read_number(values["change"], 0, exercises.MAX_AMOUNT)
    spending = exercises.spend(exercises.read_numbers(values["unspent"]), inputs, price, change)
    lines = (
        OutputLine("inputs", " + ".join(map(str, inputs)) or "none"),
        OutputLine("outputs", f"{price} to the shop" + (f", {change} back to you" if change else ""), "accent"),
    )
    if spending.problem:
        return (*lines, OutputLine("verdict", f"✗ invalid: {_SPENDING_PROBLEMS[spending.problem]}", "bad"))
    return (
        *lines,
        OutputLine("fee", f"{spending.fee} to the miner", "warning"),
        OutputLine("your UTXOs", " ".join(map(str, spending.kept)) or "none", "strong"),
        OutputLine("verdict", "✓ valid", "good"),
    )


_SPENDING_PROBLEMS: Final = {
    "not-unspent": "each input must be one of your UTXOs, whole and used once",
    "overspent": "the outputs are worth more than the inputs",
}


def _compute_mystery(values: Values) -> tuple[OutputLine, ...]:
    number = read_number(values["case"], 0, mysteries.MAX_NUMBER)
    mystery = mysteries.build_mystery(number, int(values.get(RULES, RULES_VERSION)))
    cells = [entry.describe() for entry in mystery.log]
    rows = (cells[start : start + LOG_COLUMNS] for start in range(0, len(cells), LOG_COLUMNS))
    lines = [
        OutputLine("legend", "height, miner, ✗ if stale, seconds since the previous one,", "muted"),
        OutputLine("", "payments in it / payments that were waiting at this node", "muted"),
        *(OutputLine("", "│ ".join(cell.ljust(15) for cell in row), "strong") for row in rows),
    ]
    is_shown = not mystery.clues or read_number(values["block"], 0, 10**6) in mystery.clues
    if mysteries.read_cause(values["cause"]) == mystery.cause and is_shown:
        lines.append(OutputLine("the model", mystery.diagnose().sentence, "accent"))
    return tuple(lines)


_COMPUTES: Final = {
    "hash": _compute_hash,
    "nonce": _compute_nonce,
    "sign": _compute_signature,
    "merkle": _compute_merkle,
    "keys": _compute_keys,
    "coins": _compute_coins,
    "forge": _compute_forgery,
    "restore": _compute_restored,
    "prove": _compute_proof,
    "spend": _compute_spending,
    "case": _compute_mystery,
}
PLAYGROUNDS: Final = msgspec.toml.decode(
    Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"), type=dict[str, tuple[Playground, ...]]
)["playgrounds"]


def get_playground(key: str) -> Playground | None:
    """Return the playground with a key, if there is one."""
    return next((playground for playground in PLAYGROUNDS if playground.key == key), None)


def act(playground: str, button: str, values: Values, roll: Callable[[int], bytes]) -> dict[str, str]:
    """Return the input values that a button changes. ``roll(n)`` returns n random bytes."""
    if playground == "block":
        from app.course.playgrounds.bitcoin import act_on_block

        with suppress(ChainroomError):  # the output says what is wrong
            return act_on_block(button, values)
    if playground == "keys":
        return {"entropy": roll(16 if button == "roll" else 32).hex()}
    if playground == "nonce":
        start = read_number(values["nonce"], 0, MAX_NONCE)
        wanted = read_number(values["zeros"], 0, MAX_ZEROS)
        tries = {"next": 1, "hunt": 2_000}.get(button, 50_000)
        start += button == "next" or count_zeros(hash_in_run(values, f"{values['text']}{start}").hex()) < wanted
        version = int(values.get(RULES, RULES_VERSION))
        return {"nonce": str(hunt(text=values["text"], nonce=start, tries=tries, zeros=wanted, rules_version=version))}
    return {}
