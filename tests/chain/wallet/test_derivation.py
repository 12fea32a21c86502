"""Key derivation: the vectors of SLIP-0010 and SEP-0005, compared with bip-utils and well-known wallets."""

from base64 import b32decode
from hashlib import blake2b
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from chain.errors import InvalidInput
from chain.wallet.address import compute_address, encode_ethereum_address
from chain.wallet.derivation import DEFAULT_PATH, HARDENED, PRESETS, derive_key, get_path, parse_path
from chain.wallet.mnemonic import check_phrase, to_seed
from chain.wallet.secret import Secret
from tests.helpers.shared_vectors import with_vectors

SLIP_10 = [
    (
        "000102030405060708090a0b0c0d0e0f",
        "m",
        "90046a93de5380a72b5e45010748567d5ea02bbf6522f979e05c0d8d8ca9fffb",
        "2b4be7f19ee27bbf30c667b642d5f4aa69fd169872f8fc3059c08ebae2eb19e7",
        "a4b2856bfec510abab89753fac1ac0e1112364e7d250545963f135f2a33188ed",
    ),
    (
        "000102030405060708090a0b0c0d0e0f",
        "m/0'/1'",
        "a320425f77d1b5c2505a6b1b27382b37368ee640e3557c315416801243552f14",
        "b1d0bad404bf35da785a64ca1ac54b2617211d2777696fbffaf208f746ae84f2",
        "1932a5270f335bed617d5b935c80aedb1a35bd9fc1e31acafd5372c30f5c1187",
    ),
]
"""Seed, path, chain code, private key and public key. Source: SLIP-0010, "Test vector 1 for ed25519"."""
SEP_5 = {
    "phrase": "illness spike retreat truth genius clock brain pass fit cave bargain toe",
    "passphrase": "",
    "seed": (
        "e4a5a632e70943ae7f07659df1332160937fad82587216a4c64315a0fb39497e"
        "e4a01f76ddab4cba68147977f3a147b6ad584c41808e8238a07f6cc4b582f186"
    ),
    "keys": [
        (
            "GDRXE2BQUC3AZNPVFSCEZ76NJ3WWL25FYFK6RGZGIEKWE4SOOHSUJUJ6",
            "SBGWSG6BTNCKCOB3DIFBGCVMUPQFYPA2G4O34RMTB343OYPXU5DJDVMN",
        ),
    ],
}
"""Source: SEP-0005, the first test case and its first account."""
WALLETS = [
    # The Solana cookbook, on restoring a key pair from a mnemonic
    {
        "preset": "solana-keygen",
        "phrase": "pill tomorrow foster begin walnut borrow virtual kick shift mutual shoe scatter",
        "keys": ["5ZWj7a1f8tWkjBESHKgrLmXshuXxqeY9SYcfbshpAqPG"],
    },
    {
        "preset": "solana",
        "phrase": "neither lonely flavor argue grass remind eye tag avocado spot unusual intact",
        "keys": ["5vftMkHL72JaJG6ExQfGAsT2uGVHpRR7oTNUPMs68Y2N"],
    },
    # The README of near-seed-phrase-rs
    {
        "preset": "near",
        "phrase": "fortune conduct light unusual gloom process wrap spare season exact anchor devote",
        "keys": ["2PQENDq3KABdr7cw1TH5B4AdXLqcyNXTTpWbdZh7k828"],
    },
]
SEED = to_seed(check_phrase("abandon " * 11 + "about"))
BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"


def decode_base58(key: str) -> bytes:
    """Return the 32 bytes of a key in Solana's encoding."""
    return sum(BASE58.index(digit) * 58**power for power, digit in enumerate(reversed(key))).to_bytes(32)


@with_vectors("vector", SLIP_10, "slip10_ed25519.json", lambda file: file["tests"])
def test_matches_slip_0010_vectors(vector: list[str]) -> None:
    seed, path, chain_code, private_key, public_key = vector
    key = derive_key(Secret(bytes.fromhex(seed)), path)
    found = key.chain_code.reveal().hex(), key.private_key.reveal().hex(), key.public_key.hex()
    assert found == (chain_code, private_key, public_key)


@given(st.binary(min_size=16, max_size=64), st.lists(st.integers(0, HARDENED - 1), max_size=6))
def test_matches_bip_utils(seed: bytes, indices: list[int]) -> None:
    bip_utils = pytest.importorskip("bip_utils")
    path = "/".join(("m", *(f"{index}'" for index in indices)))
    theirs = bip_utils.Bip32Slip10Ed25519.FromSeed(seed).DerivePath(path)
    ours = derive_key(Secret(seed), path)
    assert ours.private_key.reveal() == theirs.PrivateKey().Raw().ToBytes()
    assert ours.public_key == theirs.PublicKey().RawCompressed().ToBytes()[1:]
    assert ours.chain_code.reveal() == theirs.ChainCode().ToBytes()


def test_derives_known_ethereum_accounts() -> None:
    """Anvil's and Hardhat's default accounts 0 and 9."""
    seed = to_seed(check_phrase("test " * 11 + "junk"))
    first, last = (derive_key(seed, get_path(number, "ethereum")) for number in (0, 9))
    assert encode_ethereum_address(first.address) == "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
    key = "ac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80"
    assert (first.path, first.private_key.reveal().hex()) == ("m/44'/60'/0'/0/0", key)
    assert encode_ethereum_address(last.address) == "0xa0Ee7A142d267C1f36714E4a8F75612F20a79720"


@given(st.binary(min_size=16, max_size=64), st.lists(st.integers(0, HARDENED - 1), min_size=3, max_size=3))
@settings.get_profile("stories")
def test_matches_bip_utils_for_ethereum(seed: bytes, indices: list[int]) -> None:
    bip_utils = pytest.importorskip("bip_utils")
    path = "m/44'/60'/{}'/{}/{}".format(*indices)
    theirs = bip_utils.Bip32Slip10Secp256k1.FromSeed(seed).DerivePath(path)
    ours = derive_key(Secret(seed), path)
    assert ours.private_key.reveal() == theirs.PrivateKey().Raw().ToBytes()
    assert ours.chain_code.reveal() == theirs.ChainCode().ToBytes()


@pytest.mark.parametrize("path", ["m/44'/60'/0'/0/2147483648", "m/44'/60'/0'/0", "m/44'/61'/0'/0/0", "m/44'/60'/0/0/0"])
def test_non_ethereum_paths_must_be_fully_hardened(path: str) -> None:
    with pytest.raises(InvalidInput, match="derivation path level"):
        derive_key(SEED, path)


@with_vectors("vector", [SEP_5], "sep0005.json", lambda file: file["tests"])
def test_matches_sep_0005_vectors(vector: dict[str, Any]) -> None:
    """A strkey is a version byte, 32 bytes of key and a two-byte checksum, in base 32."""
    seed = to_seed(check_phrase(vector["phrase"]), Secret(vector["passphrase"]))
    assert seed.reveal().hex() == vector["seed"]
    for number, (public, private) in zip(vector.get("numbers", range(9)), vector["keys"], strict=False):
        key = derive_key(seed, get_path(number, "stellar"))
        assert key.public_key == b32decode(public)[1:33]
        assert key.private_key.reveal() == b32decode(private)[1:33]


@with_vectors("vector", WALLETS, "wallets_ed25519.json", lambda file: file["tests"])
def test_phrases_of_other_wallets_give_their_published_keys(vector: dict[str, Any]) -> None:
    seed = to_seed(check_phrase(vector["phrase"]), Secret(vector.get("passphrase", "")))
    for number, key in enumerate(vector.get("keys", ())):
        public_key = bytes.fromhex(key) if len(key) == 64 else decode_base58(key)
        assert derive_key(seed, get_path(number, vector["preset"])).public_key == public_key
    for number, address in enumerate(vector.get("addresses", ())):
        public_key = derive_key(seed, get_path(number, vector["preset"])).public_key
        assert blake2b(b"\0" + public_key, digest_size=32).hexdigest() == address


@pytest.mark.parametrize("coin", ["STELLAR", "TEZOS", "NEAR_PROTOCOL", "APTOS", "SUI", "MULTIVERSX"])
def test_presets_use_the_paths_of_other_wallets(coin: str) -> None:
    bip_utils = pytest.importorskip("bip_utils")
    theirs = bip_utils.Bip44.FromSeed(SEED.reveal(), bip_utils.Bip44Coins[coin]).DeriveDefaultPath().PrivateKey()
    assert derive_key(SEED, get_path(0, coin.lower().split("_")[0])).private_key.reveal() == theirs.Raw().ToBytes()


def test_the_solana_preset_matches_solana_wallets() -> None:
    """The address that Phantom and Solflare show for the phrase of zeros."""
    address = decode_base58("HAgk14JpMQLgt6rVgv7cBQFJWFto5Dqxi472uT3DKpqk")
    assert derive_key(SEED, get_path(0, "solana")).public_key == address


def test_a_custom_path_works_as_a_preset() -> None:
    assert get_path(3, "m/44'/283'/{account}'/0'/0'") == "m/44'/283'/3'/0'/0'"
    assert get_path(0, "solana-cli") == get_path(0, " m/44'/501' ") == "m/44'/501'"
    with pytest.raises(InvalidInput, match="leads to one account"):
        get_path(1, "solana-cli")
    with pytest.raises(InvalidInput, match="level 2"):
        get_path(0, "m/44'/x'")


def test_the_default_path_belongs_to_no_real_network() -> None:
    assert get_path(0) == DEFAULT_PATH == "m/44'/1'/0'/0'"
    assert get_path(7) == "m/44'/1'/7'/0'"
    others = [get_path(0, preset) for preset in PRESETS if preset not in ("chainroom", "solana-keygen", "ethereum")]
    assert all(parse_path(path)[1] != 1 for path in others)


def test_a_derived_key_has_an_address_and_hides_its_secret() -> None:
    key = derive_key(SEED)
    assert key.path == DEFAULT_PATH
    assert key.address == compute_address(key.public_key)
    for secret in (key.private_key, key.chain_code):
        assert repr(secret.reveal())[2:-1] not in repr(key)


def test_without_a_path_the_seed_is_the_key() -> None:
    key = derive_key(SEED, get_path(0, "solana-keygen"))
    assert key.path == "seed"
    assert key.private_key.reveal() == SEED.reveal()[:32]
    with pytest.raises(InvalidInput, match="leads to one account"):
        get_path(1, "solana-keygen")
    with pytest.raises(InvalidInput, match=r"^derivation path: 'seeds'"):
        derive_key(SEED, "seeds")


def test_each_account_has_a_distinct_key() -> None:
    assert len({derive_key(SEED, get_path(account)).address for account in range(20)}) == 20


@pytest.mark.parametrize(
    ("path", "indices"),
    [("m", ()), ("m/0'", (0,)), ("m/44'/501'/0'/0'", (44, 501, 0, 0)), (" m/1h/2H/2147483647' ", (1, 2, 2147483647))],
)
def test_parses_paths(path: str, indices: tuple[int, ...]) -> None:
    assert parse_path(path) == indices


@pytest.mark.parametrize(
    ("path", "message"),
    [
        ("", "^derivation path: ''"),
        ("44'/0'", "^derivation path: '44'"),
        ("M/0'", "^derivation path"),
        ("m/" + "0'/" * 255 + "0'", "at most 255 levels"),
        ("m/", "level 1: ''"),
        ("m/0'//1'", "level 2: ''"),
        ("m/44'/x'", "level 2: 'x'"),
        ("m/-1'", "level 1: '-1'"),
        ("m/٣'", "level 1"),
        ("m/0''", "level 1: '0''"),
        ("m/44'/0", "level 2: '0' .* allowed: 0', since Ed25519 has hardened keys only"),
        ("m/2147483648'", "level 1: .* an index from 0 to 2147483647"),
        ("m/" + "9" * 5000 + "'", "level 1: .* an index from 0"),
    ],
)
def test_errors_name_the_invalid_level_of_a_path(path: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        derive_key(SEED, path)


@pytest.mark.parametrize(("account", "preset"), [(-1, "chainroom"), (HARDENED, "chainroom"), (0, "dogecoin")])
def test_rejects_unknown_accounts_and_presets(account: int, preset: str) -> None:
    with pytest.raises(InvalidInput):
        get_path(account, preset)


@pytest.mark.parametrize("length", [0, 15, 65])
def test_seeds_have_16_to_64_bytes(length: int) -> None:
    with pytest.raises(InvalidInput, match="seed length"):
        derive_key(Secret(bytes(length)))


@pytest.mark.parametrize("preset", ["ethereum", "stellar", "multiversx"])
@pytest.mark.parametrize("mark", ["h", "H"])
def test_a_letter_hardens_a_level_as_an_apostrophe_does(preset, mark):
    seed = Secret(bytes(64))
    usual = derive_key(seed, get_path(3, preset))
    other = derive_key(seed, usual.path.replace("'", mark))
    assert (other.path, other.address) == (usual.path, usual.address)
    assert get_path(3, PRESETS[preset].replace("'", mark)) == usual.path
