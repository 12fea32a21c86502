"""The accounts that a lesson's actions can name, with their keys.

``Ana`` is a simulated person, and ``you`` the last of them. ``shared`` needs two keys of the last three people, which
are numbered from 1. ``2-of-phone-laptop-paper`` needs two of three keys that are drawn from the seed and their names.
``wallet/2/otter`` is account 2 of the lesson's recovery phrase with a passphrase; both may be left out.
``shop`` and ``twin`` have addresses that begin and end alike. ``farm_2`` is a role of the scenario.
"""

import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from app.run.actions.backups import draw_backup, restore_key
from app.run.actions.roles import list_roles
from chain.crypto.signatures import PUBLIC_KEY_BYTES, SEED_BYTES, get_public_key, sign
from chain.errors import InvalidInput
from chain.ledger.multisig import Policy, build_policy, get_address
from chain.ledger.transaction import SignedTransaction, Transaction, compute_signing_hash
from chain.randomness import draw_bytes
from chain.simulation.double_spend_attack import get_people
from chain.simulation.signer import Signer
from chain.simulation.world import World
from chain.units import Address

LEARNER: Final = "you"
SHARED: Final = "shared"
LOST: Final = "lost"
"""A key with this name has a random public key, so not even the program knows its private key."""
PUBLIC: Final = "public"
"""Signing with this name misuses the account's public key as a private one."""
LOOK_ALIKES: Final = {"shop": 1_273_828, "twin": 1_779_313}
"""The private keys, as numbers, of two addresses that are shortened to the same text. They protect nothing."""
_MULTISIG: Final = re.compile(r"([0-9]{1,2})-of-([a-z0-9-]+)")
_WALLET: Final = re.compile(r"wallet(?:/([0-9]{1,3})(?:/(\w+))?)?")


class LessonAccount(NamedTuple):
    """An account, and the private keys that exist for it."""

    authority: bytes | Policy
    keys: dict[str, bytes]
    """By name."""

    @property
    def address(self) -> Address:
        """The account's address."""
        return get_address(self.authority)


def find_lesson_account(world: World, name: str) -> LessonAccount | None:
    """Return an account by its name, or None. Raises InvalidTransaction for an impossible multisig account."""
    people = get_people(world)
    if role := list_roles(world).get(name):
        return build_personal_account(role.signer)
    if match := _MULTISIG.fullmatch(name):
        return build_multisig(world.setup.seed, int(match[1]), match[2].split("-"))
    if match := _WALLET.fullmatch(name):
        key = restore_key(" ".join(draw_backup(world.setup.seed)), match[2] or "", int(match[1] or 0)).reveal()
        return LessonAccount(get_public_key(key), {name: key})
    if name in LOOK_ALIKES:
        key = LOOK_ALIKES[name].to_bytes(SEED_BYTES)
        return LessonAccount(get_public_key(key), {name: key})
    if name == SHARED:
        keys = {str(number): person.get_key().reveal() for number, person in enumerate(people[-3:], 1)}
        return LessonAccount(build_policy(2, tuple(person.public_key for person in people[-3:])), keys)
    if name == LEARNER and people:
        return build_personal_account(people[-1])
    matches = (person for rank, person in enumerate(people) if world.setup.person_names.get(rank) == name)
    return next(map(build_personal_account, matches), None)


def read_lesson_account(world: World, name: str) -> LessonAccount:
    """Return an account by its name. Raises InvalidInput."""
    account = find_lesson_account(world, name)
    if account is None:
        raise InvalidInput("account", name, describe_accounts(world))
    return account


def describe_accounts(world: World) -> str:
    """Return which accounts can be named, for an error."""
    roles = ", ".join(list_roles(world))
    others = "a person in this run, you, shared, wallet, or such as 2-of-a-b-c"
    return f"a role ({roles}), {others}" if roles else others


def build_personal_account(person: Signer) -> LessonAccount:
    """Return the account of a simulated person."""
    return LessonAccount(person.public_key, {"owner": person.get_key().reveal()})


def build_multisig(seed: int, threshold: int, names: Sequence[str]) -> LessonAccount:
    """Return the account of some named keys. Raises InvalidTransaction."""
    keys = {name: _draw_key(seed, name) for name in names if name != LOST}
    public_keys: list[bytes] = [get_public_key(key) for key in keys.values()]
    if LOST in names:
        public_keys.append(draw_bytes(seed, PUBLIC_KEY_BYTES, "lesson", "lost key"))
    return LessonAccount(build_policy(threshold, tuple(public_keys)), keys)


def find_key(world: World, account: LessonAccount, name: str) -> bytes:
    """Return a private key by name: the account's, a person's, or a new one. Raises InvalidInput for a lost one."""
    if name == LOST:
        raise InvalidInput("key", name, "one that still exists")
    if name in account.keys:
        return account.keys[name]
    if name == PUBLIC and isinstance(account.authority, bytes):
        return account.authority
    owner = find_lesson_account(world, name)
    return next(iter(owner.keys.values())) if owner and owner.keys else _draw_key(world.setup.seed, name)


def sign_with(transaction: Transaction, keys: Sequence[bytes]) -> SignedTransaction:
    """Sign with any keys, whether or not they are the account's. Nodes judge the result.

    In a multisig account, a foreign key poses as one that hasn't signed.
    """
    message = compute_signing_hash(transaction)
    policy = transaction.authority
    if not isinstance(policy, Policy):
        return SignedTransaction(transaction, sign(keys[0], message))
    signers = [get_public_key(key) for key in keys]
    unused = (index for index, member in enumerate(policy.public_keys) if member not in signers)
    signatures = []
    for key, signer in zip(keys, signers, strict=True):
        index = policy.public_keys.index(signer) if signer in policy.public_keys else next(unused, 0)
        signatures.append((index, sign(key, message)))
    return SignedTransaction(transaction, tuple(sorted(signatures[: policy.threshold])))


def _draw_key(seed: int, name: str) -> bytes:
    return draw_bytes(seed, SEED_BYTES, "lesson", "key", name)
