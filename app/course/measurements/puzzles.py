"""Hashes, keys, signatures, proofs, unspent outputs and edited blocks: what puzzles about the ledger ask for."""

from itertools import count, pairwise
from typing import Final

from app.course.dice import roll
from app.course.playgrounds import exercises
from app.course.playgrounds.fields import read_number
from app.course.playgrounds.playground import hash_text, hunt
from app.course.probe import Probe
from app.figures.hash import count_flipped
from app.run.actions.accounts import build_multisig, sign_with
from app.run.actions.backups import restore_key
from app.views.explorer.wagons import build_edited_copy
from chain.crypto.signatures import get_public_key
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import Transfer
from chain.ledger.transaction import Transaction
from chain.wallet.address import compute_address
from chain.wallet.mnemonic import check_phrase, complete_word, count_edits

MAX_TEXT: Final = 400
MAX_TRIES: Final = 1_000_000


def measure_sha256(_: Probe, text: str, digits: int = 64) -> str:
    """Return the first hexadecimal digits of a text's hash."""
    return hash_text(str(text)).hex()[:digits]


def measure_flipped_bits(_: Probe, text: str, other: str) -> int:
    """Return the number of bits in which the hashes of two texts differ."""
    return count_flipped(hash_text(str(text)), hash_text(str(other)))


def measure_gentlest_digit(probe: Probe, text: str) -> int:
    """Return the digit that flips the fewest bits of a text's hash when it replaces the 0 that is appended to it."""
    return min(range(1, 10), key=lambda digit: measure_flipped_bits(probe, f"{text}0", f"{text}{digit}"))


def measure_first_nonce(_: Probe, text: str, zeros: int) -> int:
    """Return the first number that, appended to a text, gives its hash some leading zeros: up to 4."""
    return hunt(str(text), 0, MAX_TRIES, min(int(zeros), 4))


def measure_joined(_: Probe, text: str, ending: str) -> str:
    """Return a text with another one, or a number, appended to it."""
    return f"{text}{ending}"[:MAX_TEXT]


def measure_edits(_: Probe, text: str, other: str) -> int:
    """Return the number of characters that must be added, removed or replaced to turn one text into another."""
    return count_edits(str(text)[:MAX_TEXT], str(other)[:MAX_TEXT])


def measure_hash_twin(_: Probe, text: str) -> int:
    """Return the first number whose hash begins with the same digit as that of another text."""
    digit = hash_text(str(text)).hex()[0]
    return next(number for number in count() if hash_text(str(number)).hex()[0] == digit and str(number) != str(text))


def measure_tidy(_: Probe, text: str) -> str:
    """Return a text in lower case and without extra spaces."""
    return exercises.tidy(str(text))


def measure_is_rolled(probe: Probe, entropy: str) -> bool:
    """Return whether some entropy is what the lesson's dice give."""
    return str(entropy).strip() in (roll(probe.world.setup.seed, size).hex() for size in (16, 32))


def measure_verifies(_: Probe, message: str, signature: str, sender: str) -> bool:
    """Return the verdict of the playground “Forge”."""
    try:
        return exercises.forge(str(message), str(signature), str(sender)).is_valid
    except InvalidInput:
        return False


def measure_first_word(_: Probe, beginning: str) -> str:
    """Return the first word for recovery phrases that begins with some letters; empty if there is none."""
    return next(iter(complete_word(str(beginning), "english")), "")


def measure_phrase_is_valid(probe: Probe, words: str = "") -> bool:
    """Return whether some words, or those in the playground “Restore”, have a valid checksum."""
    try:
        check_phrase(str(words) or exercises.join_words(probe.fields), "english")
    except ChainroomError:
        return False
    return True


def measure_restored_coins(probe: Probe, words: str = "") -> float:
    """Return the balance that some words lead to, or those in the playground “Restore”; 0 if they are invalid."""
    phrase = str(words) or exercises.join_words(probe.fields)
    account = read_number(probe.fields.get("account", ""), 0, exercises.MAX_ACCOUNT)
    try:
        key = restore_key(phrase, probe.fields.get("passphrase", ""), account)
    except ChainroomError:
        return 0
    address = compute_address(get_public_key(key.reveal()))
    return probe.world.ledger.state(probe.head.hash).get_account(address).balance / probe.world.setup.ledger.coin


def measure_can_sign(probe: Probe, threshold: int, keys: int, held: int) -> bool:
    """Return whether someone who holds some of a multisig account's keys can sign a valid payment."""
    try:
        names = [f"key{number}" for number in range(min(int(keys), 99))]
        account = build_multisig(probe.world.setup.seed, int(threshold), names)
    except ChainroomError:
        return False
    payment = Transaction(
        chain_id=probe.world.setup.ledger.chain_id,
        authority=account.authority,
        nonce=0,
        gas_limit=probe.world.setup.ledger.gas_limit,
        max_fee_per_gas=1,
        max_tip_per_gas=1,
        action=Transfer(account.address, 1),
    )
    return sign_with(payment, [*account.keys.values()][: max(0, int(held))]).is_signature_valid


def measure_proves(_: Probe, block: str, leaf: str, amount: int, siblings: str) -> bool:
    """Return the verdict of the playground “Prove”."""
    claimed = read_number(str(amount), 0, exercises.MAX_AMOUNT)
    try:
        return exercises.check_proof(exercises.read_numbers(str(block)), str(leaf), claimed, str(siblings)).is_valid
    except InvalidInput:
        return False


def measure_merkle_root(_: Probe, block: str) -> str:
    """Return the first eight digits of the Merkle root of some amounts."""
    amounts = exercises.read_numbers(str(block))
    return exercises.check_proof(amounts, "A", 0, "").root.hex()[:8] if amounts else ""


def measure_proof_hashes(_: Probe, leaves: int) -> int:
    """Return the number of hashes in the longest Merkle proof for so many leaves."""
    return (int(leaves) - 1).bit_length()


def measure_joint_proof(_: Probe, leaves: str, payments: int) -> str:
    """Return the fewest hashes that prove some of up to 8 payments at once, such as `A D EFGH` for `B C`."""
    known = set(str(leaves).split())
    levels = exercises.name_levels(min(int(payments), 8))
    computed = [name for level in levels for name in level if known & {*name}]
    return " ".join(
        name
        for level, above in pairwise(levels)
        for name in level
        if name not in computed and any(name in parent for parent in above if parent in computed)
    )


def measure_utxo_fee(_: Probe, unspent: str, inputs: str, price: int, change: int) -> int:
    """Return the fee of a transaction in the playground “Spend”; -1 if it is invalid."""
    spending = exercises.spend(
        unspent=exercises.read_numbers(str(unspent)),
        inputs=exercises.read_numbers(str(inputs)),
        price=read_number(str(price), 0, exercises.MAX_AMOUNT),
        change=read_number(str(change), 0, exercises.MAX_AMOUNT),
    )
    return -1 if spending.problem else spending.fee


def measure_count_numbers(_: Probe, text: str) -> int:
    """Return how many numbers a text has."""
    return len(exercises.read_numbers(str(text)))


def measure_tampered_blocks(probe: Probe, height: int, edit: str, mined: int) -> int:
    """Return how many blocks are refused after an edit of a block's first payment, and mining some blocks again.

    The edit is ``amount``, ``recipient`` or ``remove``.
    """
    return len(_list_broken_rules(probe, int(height), edit, int(mined)))


def measure_tampered_rule(probe: Probe, height: int, edit: str, mined: int) -> str:
    """Return the rule that the first of those blocks breaks; empty if all are valid."""
    return next(iter(_list_broken_rules(probe, int(height), edit, int(mined))), "")


def _list_broken_rules(probe: Probe, height: int, edit: str, mined: int) -> list[str]:
    branch = [*probe.world.tree.iter_branch(probe.head)][::-1][height:]
    copy = build_edited_copy(probe.world, branch, edit, mined)
    rules = (copy.get_opinion(index).rule for index in range(len(copy.blocks)))
    return [rule for rule in rules if rule]
