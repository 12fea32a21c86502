"""Scripts as people write them, such as ``DUP HASH160 keyhash(Ana) EQUALVERIFY CHECKSIG``.

A word is an opcode, a number, 0x and hexadecimal digits, a 'text', or ``key(NAME)``, ``keyhash(NAME)``, ``sig(NAME)``
or ``sha256(TEXT)``. Keys are derived from their names, so they protect nothing. Scripts are also read as Bitcoin Core
and explorers print them.
"""

import re
from collections.abc import Callable
from functools import lru_cache
from hashlib import sha256
from typing import Final, NamedTuple

from btclib.hashes import hash160
from btclib.script import sig_hash
from btclib.script.script import BYTE_FROM_OP_CODE_NAME, op_code_spans, serialize
from btclib.tx import OutPoint, Tx, TxIn, TxOut
from btclib.utils import encode_num
from ecc.ecc import dsa

from app.views.explorer.inspector.forms import UnreadableData, is_json, unwrap_json
from app.views.explorer.inspector.narration import Labels
from app.views.explorer.inspector.stepper import ScriptTrace, disassemble, trace_input
from chain.crypto.secp256k1 import compute_public_key
from chain.errors import InvalidInput
from chain.schema import suggest
from chain.wording import offer_nearest, quote_value

AMOUNT: Final = 100_000
FEE: Final = 1_000
"""Satoshis in a made-up output, and of those the fee for spending it."""
MAX_WORDS: Final = 200
ALLOWS_LOCK_TIME: Final = 0xFFFF_FFFE
"""A sequence number with which a transaction's lock time is in force."""
SIGHASH_ALL: Final = 1
WORDS: Final = "an opcode, a number, 0x…, a 'text', key(NAME), keyhash(NAME), sig(NAME) or sha256(TEXT)"
SHOP: Final = "the shop"
_PUSH: Final = re.compile(r"OP_PUSH(?:BYTES_([1-9][0-9]?)|DATA[124])\s+(?:0x)?((?:[0-9a-f]{2})+)\b", re.IGNORECASE)
_WORD: Final = re.compile(rf"{_PUSH.pattern}|'[^']*'|\w+\([^()]*\)|\S+", re.IGNORECASE)
_NUMBER: Final = re.compile(r"-?[0-9]{1,10}")
_DATA: Final = re.compile(
    r"<?(?:0x|(?=\w*[0-9]|\w{8}))((?:[0-9a-fA-F]{2})+)(?:\[(ALL|NONE|SINGLE)(\|ANYONECANPAY)?\])?>?"
)
"""Hexadecimal data, perhaps with a signature's hash type. A few letters without 0x are rather a mistyped opcode."""
_HASH_TYPES: Final = {"ALL": 1, "NONE": 2, "SINGLE": 3}
_ANYONE_CAN_PAY: Final = 0x80
_ALIASES: Final = {
    "FALSE": "0",
    "TRUE": "1",
    "PUSHBYTES_0": "0",
    "PUSHNUM_NEG1": "1NEGATE",
    **{f"PUSHNUM_{number}": str(number) for number in range(1, 17)},
    **dict.fromkeys(("CLTV", "NOP2"), "CHECKLOCKTIMEVERIFY"),
    **dict.fromkeys(("CSV", "NOP3"), "CHECKSEQUENCEVERIFY"),
}
_OP_16: Final = 0x60


def split_words(text: str) -> list[str]:
    """Return the words of a script. Each becomes one instruction."""
    return [match[0] for match in _WORD.finditer(text)]


def make_play_secret(name: str) -> int:
    """Return the private key for a name."""
    return int.from_bytes(sha256(f"chainroom play key {name.casefold()}".encode("utf-8", "replace")).digest())


@lru_cache(maxsize=64)
def make_play_public_key(name: str) -> bytes:
    """Return the compressed public key for a name."""
    x, y = compute_public_key(make_play_secret(name))
    return bytes([2 + y % 2]) + x.to_bytes(32)


@lru_cache(maxsize=64)
def sign_ecdsa(message_hash: bytes, name: str) -> bytes:
    """Return a name's signature of all inputs and outputs."""
    return dsa.sign_(message_hash, make_play_secret(name), verify=False).serialize() + bytes([SIGHASH_ALL])


class Assembler:
    """Turns texts into scripts, and remembers the names of their items."""

    def __init__(self) -> None:
        self.labels: dict[bytes, str] = {}

    def assemble(self, text: str, sign: Callable[[str], bytes] | None = None) -> bytes:
        """Return the script for a text. Without ``sign``, it can't contain signatures. Raises InvalidInput."""
        words = split_words(text)
        if len(words) > MAX_WORDS:
            sentence = f"A script can have at most {MAX_WORDS} words, but this one has {len(words)}."
            raise InvalidInput("script", f"{len(words)} words", f"up to {MAX_WORDS}", sentence=sentence)
        return b"".join(self._assemble_word(word, sign) for word in words)

    def _assemble_word(self, word: str, sign: Callable[[str], bytes] | None) -> bytes:
        short = word.upper().removeprefix("OP_")
        name = f"OP_{_ALIASES.get(short, short)}"
        if name in BYTE_FROM_OP_CODE_NAME and not name.startswith("OP_PUSHDATA"):
            return BYTE_FROM_OP_CODE_NAME[name]
        if _NUMBER.fullmatch(word):
            return serialize([encode_num(int(word))])
        if push := _PUSH.fullmatch(word):
            item = bytes.fromhex(push[2])
            if push[1] and int(push[1]) != len(item):
                sentence = f"The data after OP_PUSHBYTES_{push[1]} must be {push[1]} bytes long, not {len(item)}."
                allowed = f"{push[1]} bytes after this opcode, not {len(item)}"
                raise InvalidInput("word", word, allowed, sentence=sentence)
            return serialize([item])
        if data := _DATA.fullmatch(word):
            modifier = _ANYONE_CAN_PAY if data[3] else 0
            hash_type = [_HASH_TYPES[data[2]] | modifier] if data[2] else []
            return serialize([bytes.fromhex(data[1]) + bytes(hash_type)])
        return serialize([self.build_item(word, sign)])

    def build_item(self, word: str, sign: Callable[[str], bytes] | None = None) -> bytes:
        """Return the bytes of a text, a key, a hash or a signature. Raises InvalidInput."""
        makers: dict[str, Callable[[str], bytes]] = {
            "key": make_play_public_key,
            "keyhash": lambda name: hash160(make_play_public_key(name)),
            "sha256": lambda text: sha256(text.strip("'").encode("utf-8", "replace")).digest(),
        }
        if sign is not None:
            makers["sig"] = sign
        call = re.fullmatch(r"(\w+)\((.*)\)", word)
        if re.fullmatch(r"'.*'", word):
            item = word[1:-1].encode("utf-8", "replace")
        elif call and call[1] in makers:
            item = makers[call[1]](call[2].strip())
        elif call and call[1] == "sig":
            raise InvalidInput(
                "word",
                word,
                "signatures only in the unlocking script, since they sign the lock",
                sentence="Signatures belong in the unlocking script, because they sign the locking script.",
            )
        else:
            opcodes = [name.removeprefix("OP_") for name in BYTE_FROM_OP_CODE_NAME]
            sentence = (
                f"The word can't be {quote_value(word)}. It must be {WORDS}. "
                f"{offer_nearest(word.upper().removeprefix('OP_'), opcodes)}"
            ).rstrip()
            raise InvalidInput(
                "word", word, WORDS + suggest(word.upper().removeprefix("OP_"), opcodes), sentence=sentence
            )
        self.labels[item] = word
        return item


def build_spending(
    lock: bytes, lock_time: int = 0, sequence: int = ALLOWS_LOCK_TIME, payee: str = SHOP
) -> tuple[Tx, Tx]:
    """Return a made-up transaction that pays to a lock, and an unsigned one that spends that output."""
    source = TxIn(OutPoint(sha256(b"chainroom made-up coin").digest(), 0), b"", ALLOWS_LOCK_TIME)
    funding = Tx(2, 0, [source], [TxOut(AMOUNT, lock, check_validity=False)], check_validity=False)
    payment = TxOut(AMOUNT - FEE, b"\x00\x14" + hash160(make_play_public_key(payee)))
    return funding, Tx(2, lock_time, [TxIn(OutPoint(funding.id, 0), b"", sequence)], [payment])


class OwnScript(NamedTuple):
    """The run of scripts that someone has written."""

    trace: ScriptTrace
    labels: Labels


@lru_cache(maxsize=64)
def run_own(
    lock: str, unlock: str, lock_time: int = 0, sequence: int = ALLOWS_LOCK_TIME, payee: str = SHOP
) -> OwnScript:
    """Spend an output with a locking script by an unlocking one. Raises InvalidInput."""
    assembler = Assembler()
    script = assembler.assemble(lock)
    funding, spending = build_spending(script, lock_time, sequence, payee)
    message_hash = sig_hash.legacy(script, spending, 0, SIGHASH_ALL)
    spending.vin[0].script_sig = assembler.assemble(unlock, lambda name: sign_ecdsa(message_hash, name))
    return OwnScript(trace_input(funding.vout, spending, 0), assembler.labels)


def run_pasted(lock: str, unlock: str, lock_time: int = 0, sequence: int = 0) -> OwnScript:
    """Like ``run_own``, but a script may also be its bytes in hex, or ``decodescript``'s JSON. Raises InvalidInput."""
    return run_own(_spell_out(lock, last_opcode=0xFF), _spell_out(unlock, last_opcode=_OP_16), lock_time, sequence)


def _spell_out(text: str, last_opcode: int) -> str:
    """Return a script as words. Bare hex is a whole script if it is one with no later opcode, and else one item."""
    try:
        text = unwrap_json(text, ("result", "asm", "scriptPubKey")) if is_json(text) else text.strip()
    except UnreadableData:
        raise InvalidInput(
            "script",
            text,
            "JSON with a field “asm”, as decodescript prints it",
            sentence="No script was found in this JSON. It needs an “asm” field, as in the output of decodescript.",
        ) from None
    is_word = _NUMBER.fullmatch(text) or f"OP_{text.upper()}" in BYTE_FROM_OP_CODE_NAME
    if is_word or not re.fullmatch(r"(?=.*[0-9])([0-9a-fA-F]{2})+", text):
        return text
    script = bytes.fromhex(text)
    if sum(end - start for opcode, start, end in op_code_spans(script) if opcode <= last_opcode) < len(script):
        return text
    return " ".join(f"0x{word.data.hex()}" if word.data else word.name for word in disassemble(script))
