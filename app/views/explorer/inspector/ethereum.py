"""A raw Ethereum transaction of any type, and its signer."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final, NamedTuple

from app.views.explorer.inspector.checks import CheckOutcome, DataCheck, build_check, build_outdated, skip_check
from chain.contracts.ethereum_transaction import FIELDS, read_field
from chain.contracts.evm import gas
from chain.contracts.evm.authorization import recover_address, recover_authority
from chain.contracts.evm.message import Authorization
from chain.contracts.rlp import decode_rlp, encode_rlp
from chain.crypto.keccak import compute_keccak
from chain.crypto.secp256k1 import N
from chain.errors import InvalidEncoding
from chain.units import Address

TYPES: Final = {0: "legacy", 1: "EIP-2930", 2: "EIP-1559", 3: "EIP-4844, with blobs", 4: "EIP-7702"}
_FIELDS: Final = FIELDS | {3: (*FIELDS[2][:-3], "max_fee_per_blob_gas", "blob_hashes", "v", "r", "s")}
_LISTS: Final = ("access_list", "authorizations", "blob_hashes")
_NEEDED_LISTS: Final = {3: "blob_hashes", 4: "authorizations"}
_ENVELOPE_ITEMS: Final = (4, 5)
"""A transaction with blobs travels in a list with them, their commitments and proofs, and since EIP-7594 a version."""
MAX_LISTED: Final = 8
"""The number of blob hashes or authorizations that are spelled out."""
RULES: Final = "the rules of Ethereum's Osaka fork (2025)"
MAX_INITCODE_BYTES: Final = 49_152


class Chain(NamedTuple):
    """What a chain ID stands for."""

    name: str
    coin: str = "ETH"
    is_ethereum: bool = False
    """Whether it follows Ethereum's forks."""


CHAINS: Final = {
    0: Chain("any chain (no replay protection)", is_ethereum=True),
    1: Chain("Ethereum mainnet", is_ethereum=True),
    10: Chain("OP Mainnet"),
    56: Chain("BNB Smart Chain", "BNB"),
    137: Chain("Polygon", "POL"),
    1337: Chain("a development chain"),
    8453: Chain("Base"),
    31337: Chain("a development chain"),
    42161: Chain("Arbitrum One"),
    560048: Chain("Hoodi, a testnet", is_ethereum=True),
    11155111: Chain("Sepolia, a testnet", is_ethereum=True),
}


@dataclass(frozen=True, eq=False)
class RealEthereumTransaction:
    """The bytes of a transaction, and its RLP items by name."""

    raw: bytes
    type: int
    items: dict[str, Any]
    origin: str = ""

    @cached_property
    def id(self) -> bytes:
        """Its hash."""
        return compute_keccak(self.raw)

    def get_number(self, name: str) -> int:
        """Return an item as a number; 0 if its type has no such item."""
        return int.from_bytes(self.items.get(name, b""))

    @property
    def chain_id(self) -> int:
        """The chain on which it is valid; 0 for all, as before EIP-155."""
        return self.get_number("chain_id") if self.type else max(0, (self.get_number("v") - 35) // 2)

    @property
    def chain(self) -> Chain:
        """The network that it was signed for."""
        return CHAINS.get(self.chain_id, Chain(f"the chain with ID {self.chain_id}", "coins"))

    @cached_property
    def signer(self) -> bytes | None:
        """The address that its signature leads to, if any."""
        unsigned = [*self.items.values()][:-3]
        parity = self.get_number("v")
        if not self.type and self.chain_id:
            unsigned += [self.chain_id, b"", b""]
            parity = (parity - 35) % 2
        elif not self.type:
            parity -= 27
        r = self.get_number("r")
        s = self.get_number("s")
        if parity not in (0, 1) or not (0 < r < N and 0 < s < N):
            return None
        prefix = bytes([self.type]) if self.type else b""
        return recover_address(compute_keccak(prefix + encode_rlp(unsigned)), parity, r, s)

    def list_entries(self) -> dict[str, str]:
        """Return the first blob hashes and authorizations, by label."""
        entries = {}
        for number, digest in enumerate(self.items.get("blob_hashes", [])[:MAX_LISTED], 1):
            entries[f"blob hash {number}"] = f"0x{digest.hex()}"
        for number, item in enumerate(self.items.get("authorizations", [])[:MAX_LISTED], 1):
            chain_id, _, nonce, y_parity, r, s = map(int.from_bytes, item)
            consent = Authorization(chain_id, target=Address(item[1]), nonce=nonce, y_parity=y_parity, r=r, s=s)
            authority = recover_authority(consent)
            entries[f"authority {number}"] = "nobody" if authority is None else f"0x{authority:040x}"
            entries[f"delegate {number}"] = f"0x{item[1].hex()}" if any(item[1]) else "none: it revokes"
        return entries

    @cached_property
    def checks(self) -> tuple[DataCheck, ...]:
        """Everything that can be said about it."""
        return tuple(self._iter_checks())

    def _iter_checks(self) -> Iterator[DataCheck]:
        good = f"The recovered signer is 0x{(self.signer or b'').hex()}. Any change would result in a different signer."
        yield build_check("signature", holds=self.signer is not None, good=good, bad="No signer can be recovered.")
        yield self._check_low_s()
        problem = self._find_malformed()
        yield build_check("form", holds=not problem, good="It has the fields that its type requires.", bad=problem)
        yield (
            skip_check("gas limit", "The gas required can't be calculated for a malformed transaction.")
            if problem
            else self._check_gas()
        )
        yield from self._iter_size_checks()
        if "max_tip_per_gas" in self.items:
            is_covered = self.get_number("max_tip_per_gas") <= self.get_number("max_fee_per_gas")
            yield build_check("tip", holds=is_covered, good="It is within the fee cap.", bad="It exceeds the fee cap.")
        if "blob_hashes" in self.items:
            yield skip_check("blobs", "Only their hashes are part of the transaction.")
        if "authorizations" in self.items:
            yield skip_check("authorizations", "The chain skips any that have an invalid signature, chain ID or nonce.")
        yield skip_check("account", "The chain is needed to check the nonce and balance.")
        yield skip_check("base fee", "The chain is needed to check that the fee per gas is high enough.")
        yield skip_check("execution", "No code was run. It may fail, or behave differently from what the review says.")

    def _break_later_rule(self, name: str, rule: str, problem: str, newest_type: int) -> DataCheck:
        """Return a check that a rule fails. Only types up to ``newest_type`` existed before that rule."""
        if not self.chain.is_ethereum:
            return skip_check(name, f"It breaks {rule}, which may not apply on its chain: {problem}.")
        if self.type > newest_type:
            return DataCheck(name, CheckOutcome.FAILED, f"It breaks {rule}: {problem}.")
        return build_outdated(name, rule, problem)

    def _break_homestead(self, name: str, problem: str) -> DataCheck:
        """Return a check that fails by EIP-2, which is older than chain IDs."""
        if self.chain_id:
            return DataCheck(name, CheckOutcome.FAILED, f"It breaks EIP-2: {problem}.")
        return self._break_later_rule(name, "EIP-2 (2016)", problem, newest_type=0)

    def _check_low_s(self) -> DataCheck:
        if self.get_number("s") > N // 2:
            return self._break_homestead("low s", "s must be in the lower half of its range")
        return DataCheck("low s", CheckOutcome.OK, "The signature is in the only form that EIP-2 allows.")

    def _find_malformed(self) -> str:
        """Return a sentence about the first field that no chain accepts; empty if there is none."""
        for name, item in self.items.items():
            try:
                read_field(name, item)
            except ValueError as error:
                return f"For its {name.replace('_', ' ')}, {error}."
        if (needed := _NEEDED_LISTS.get(self.type)) and not (self.items["to"] and self.items[needed]):
            return f"This transaction type requires a recipient and {needed.replace('_', ' ')}."
        if self.type and not self.chain_id:
            return "This transaction type requires a chain ID."
        if any(digest[0] != gas.BLOB_HASH_VERSION for digest in self.items.get("blob_hashes", ())):
            return f"A blob hash must begin with its version, {gas.BLOB_HASH_VERSION}."
        return "No account can use a nonce this high (EIP-2681)." if self.get_number("nonce") >= gas.MAX_NONCE else ""

    def _check_gas(self) -> DataCheck:
        name = "gas limit"
        limit = self.get_number("gas_limit")
        creates = not self.items["to"]
        accesses = self.items.get("access_list", ())
        counts = len(accesses), sum(len(slots) for _, slots in accesses), len(self.items.get("authorizations", ()))
        intrinsic, floor = gas.compute_intrinsic_gas(self.items["data"], creates, *counts)
        as_call, _ = gas.compute_intrinsic_gas(self.items["data"], False, *counts)
        needed = max(intrinsic, floor)
        problem = f"it needs at least {needed} gas, but its limit is {limit}"
        if limit < as_call:
            return DataCheck(name, CheckOutcome.FAILED, f"Too low: {problem}.")
        if creates and limit < as_call + gas.TRANSACTION_CREATE:
            return self._break_homestead(name, problem)
        if limit < intrinsic:
            return self._break_later_rule(name, "EIP-3860 (2023)", problem, newest_type=2)
        if limit < floor:
            return self._break_later_rule(name, "EIP-7623 (2025)", problem, newest_type=3)
        if limit > gas.MAX_TRANSACTION_GAS:
            return self._break_later_rule(
                name, "EIP-7825 (2025)", f"it exceeds {gas.MAX_TRANSACTION_GAS}", newest_type=4
            )
        return DataCheck(name, CheckOutcome.OK, f"It covers the {needed} gas that is charged even if no code runs.")

    def _iter_size_checks(self) -> Iterator[DataCheck]:
        if not self.items["to"] and len(self.items["data"]) > MAX_INITCODE_BYTES:
            problem = f"its code has more than {MAX_INITCODE_BYTES} bytes"
            yield self._break_later_rule("size", "EIP-3860 (2023)", problem, newest_type=2)
        blobs = len(self.items.get("blob_hashes", ()))
        problem = f"it has {blobs} blobs, but the maximum is {gas.MAX_BLOBS['osaka']}"
        if blobs > gas.MAX_BLOBS["prague"]:
            yield DataCheck("size", CheckOutcome.FAILED, f"Too large: {problem}.")
        elif blobs > gas.MAX_BLOBS["osaka"]:
            yield self._break_later_rule("size", "EIP-7594 (2025)", problem, newest_type=3)


def read_ethereum(raw: bytes) -> RealEthereumTransaction | None:
    """Return the transaction in some bytes; None if they are not one."""
    kind = 0 if raw[0] >= 0xC0 else raw[0] or -1
    if kind not in _FIELDS:
        return None
    try:
        values = decode_rlp(raw[1:] if kind else raw)
    except InvalidEncoding:
        return None
    if not isinstance(values, list):
        return None
    origin = ""
    if kind == 3 and len(values) in _ENVELOPE_ITEMS and isinstance(values[0], list):
        values = values[0]
        raw = raw[:1] + encode_rlp(values)
        origin = "Its blobs are left out here, as they would be in a block."
    if len(values) != len(_FIELDS[kind]):
        return None
    items = dict(zip(_FIELDS[kind], values, strict=True))
    for name, value in items.items():
        is_too_long = name not in (*_LISTS, "data") and len(value) > 32
        if isinstance(value, list) != (name in _LISTS) or is_too_long:
            return None
    is_readable = len(items["to"]) in (0, 20) and _has_readable_entries(items)
    return RealEthereumTransaction(raw, kind, items, origin) if is_readable else None


def _has_readable_entries(items: dict[str, Any]) -> bool:
    """Return whether blob hashes have 32 bytes, and authorizations six values of which the second is an address."""
    for item in items.get("authorizations", []):
        is_flat = isinstance(item, list) and all(isinstance(value, bytes) and len(value) <= 32 for value in item)
        if not (is_flat and len(item) == 6 and len(item[1]) == 20):
            return False
    return all(isinstance(digest, bytes) and len(digest) == 32 for digest in items.get("blob_hashes", []))
