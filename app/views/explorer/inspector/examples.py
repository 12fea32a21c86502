"""What opens without a network: the genesis block, and transactions that are signed here with throwaway keys."""

from collections.abc import Callable
from functools import partial
from hashlib import sha256
from typing import Final, NamedTuple

from btclib.block.genesis import genesis_block
from btclib.hashes import hash160
from btclib.script import sig_hash, taproot
from btclib.script.script import serialize
from btclib.script.witness import Witness
from btclib.tx import Tx
from ecc.ecc import ssa

from app.views.explorer.inspector.assembler import (
    AMOUNT,
    SIGHASH_ALL,
    Assembler,
    build_spending,
    make_play_public_key,
    make_play_secret,
    sign_ecdsa,
)
from app.views.explorer.inspector.blocks import RealBlock
from app.views.explorer.inspector.reading import Specimen
from app.views.explorer.inspector.transactions import RealTransaction

PAY_TO_KEY_HASH: Final = "DUP HASH160 keyhash(Ana) EQUALVERIFY CHECKSIG"
LOCK_HEIGHT: Final = 900_000
LEAF_VERSION: Final = 0xC0
MADE_UP: Final = "This example uses throwaway keys and was never broadcast."
Pair = tuple[Tx, Tx]
"""A transaction that pays to a lock, and one that spends that output."""


def _spend_legacy(lock: str, unlock: str, assembler: Assembler, *, is_hashed: bool = False, height: int = 0) -> Pair:
    """With ``is_hashed``, the output holds only the hash of the script (P2SH)."""
    script = assembler.assemble(lock)
    funding, spending = build_spending(
        serialize(["OP_HASH160", hash160(script), "OP_EQUAL"]) if is_hashed else script, height
    )
    sign = partial(sign_ecdsa, sig_hash.legacy(script, spending, 0, SIGHASH_ALL))
    spending.vin[0].script_sig = assembler.assemble(unlock, sign)
    if is_hashed:
        spending.vin[0].script_sig += serialize([script])
        assembler.labels |= {script: "the redeem script", hash160(script): "hash of the redeem script"}
    return funding, spending


def _spend_segwit(assembler: Assembler) -> Pair:
    funding, spending = build_spending(assembler.assemble("0 keyhash(Ana)"))
    message_hash = sig_hash.segwit_v0(assembler.assemble(PAY_TO_KEY_HASH), spending, 0, SIGHASH_ALL, AMOUNT)
    items = [assembler.build_item(word, partial(sign_ecdsa, message_hash)) for word in ("sig(Ana)", "key(Ana)")]
    spending.vin[0].script_witness = Witness(items)
    return funding, spending


def _spend_taproot(assembler: Assembler, *, by_script: bool) -> Pair:
    """Ana can spend the output with its key, and Ben with a script that the key commits to."""
    inner_key = make_play_public_key("Ana")[1:]
    bens_key = make_play_public_key("Ben")[1:]
    script = serialize([bens_key, "OP_CHECKSIG"])
    leaf = taproot.leaf_hash(LEAF_VERSION, script)
    output_key, parity = taproot.output_pubkey_from_merkle_root_var(inner_key, leaf)
    funding, spending = build_spending(serialize(["OP_1", output_key]))
    if by_script:
        extension = leaf + b"\x00" + b"\xff" * 4  # the key's version, and no code separator
        secret = make_play_secret("Ben")
        proof = [script, bytes([LEAF_VERSION + parity]) + inner_key]
    else:
        extension = b""
        secret = taproot.output_prvkey_from_merkle_root(make_play_secret("Ana"), leaf)
        proof = []
    message_hash = sig_hash.taproot(
        spending, 0, funding.vout, hashtype=0, ext_flag=int(by_script), annex=b"", message_extension=extension
    )
    signature = ssa.sign_(message_hash, secret, aux=sha256(message_hash).digest()).serialize()
    spending.vin[0].script_witness = Witness([signature, *proof])
    signer = "Ben" if by_script else "Ana"
    assembler.labels |= {output_key: "the output's key", bens_key: "key(Ben)", signature: f"sig({signer})"}
    return funding, spending


class Example(NamedTuple):
    """A kind of lock."""

    title: str
    note: str
    spend: Callable[[Assembler], Pair]


EXAMPLES: Final = {
    "payment": Example(
        "A plain payment",
        "To spend it, show the key and sign (P2PKH).",
        partial(_spend_legacy, PAY_TO_KEY_HASH, "sig(Ana) key(Ana)"),
    ),
    "public-key": Example(
        "Pay to public key",
        "The oldest lock (P2PK): sign with this key.",
        partial(_spend_legacy, "key(Ana) CHECKSIG", "sig(Ana)"),
    ),
    "multisig": Example(
        "Multisig",
        "Two of three keys must sign (wrapped in P2SH).",
        partial(_spend_legacy, "2 key(Ana) key(Ben) key(Chen) 3 CHECKMULTISIG", "0 sig(Ana) sig(Chen)", is_hashed=True),
    ),
    "time-lock": Example(
        "A time lock",
        f"Ana can spend it, but only after block {LOCK_HEIGHT}.",
        partial(
            _spend_legacy, f"{LOCK_HEIGHT} CHECKLOCKTIMEVERIFY DROP key(Ana) CHECKSIG", "sig(Ana)", height=LOCK_HEIGHT
        ),
    ),
    "hash-lock": Example(
        "A hash lock",
        "Ben can spend it by revealing a secret.",
        partial(_spend_legacy, "SHA256 sha256(open sesame) EQUALVERIFY key(Ben) CHECKSIG", "sig(Ben) 'open sesame'"),
    ),
    "segwit": Example("SegWit", "The ID excludes the signature (P2WPKH).", _spend_segwit),
    "taproot": Example("Taproot by key", "One Schnorr signature (P2TR).", partial(_spend_taproot, by_script=False)),
    "tapscript": Example(
        "Taproot by script", "The same output, spent using its hidden script.", partial(_spend_taproot, by_script=True)
    ),
}
GENESIS: Final = "genesis"


def build_example(name: str) -> Specimen:
    """Return the genesis block or one of the examples."""
    if name == GENESIS:
        block = genesis_block()
        return RealBlock(block.serialize(), block, origin="The genesis block, built from its published constants.")
    assembler = Assembler()
    funding, spending = EXAMPLES[name].spend(assembler)
    raw = spending.serialize(include_witness=True)
    origin = f"{EXAMPLES[name].note} {MADE_UP}"
    return RealTransaction(raw, spending, {funding.id: funding}, labels=assembler.labels, origin=origin)
