"""Signs bytes and messages with a wallet key.

Signatures cover the hash of the data in a domain, so a signature for one purpose is invalid for all others. A signed
message can never be a transaction.

A signed message is armoured text that survives e-mail and chat: the readable message, followed by the address, the
public key and the signature. Lines that start with a dash are escaped with ``- ``, so a message cannot end its own
armour.

Invariant: parsing and formatting an armour gives the same text.

Source: the cleartext signature framework of OpenPGP (RFC 9580, section 7) for the format; Bitcoin's signed messages for
the use.

Simplification: all line endings are treated as newlines. Trailing spaces are significant.
"""

from base64 import b64decode, b64encode
from dataclasses import dataclass
from typing import Final

from chain.crypto.hashing import digest
from chain.crypto.signatures import PublicKey, Signature, get_public_key, is_valid_signature, sign
from chain.errors import InvalidInput
from chain.units import Address
from chain.wallet.address import compute_address, decode_address, encode_address
from chain.wallet.secret import Secret
from chain.wording import quote_value

MESSAGE_DOMAIN: Final = "signed-message"

_BEGIN_MESSAGE: Final = "-----BEGIN CHAINROOM SIGNED MESSAGE-----"
_BEGIN_SIGNATURE: Final = "-----BEGIN CHAINROOM SIGNATURE-----"
_END: Final = "-----END CHAINROOM SIGNATURE-----"
_FIELDS: Final = ("Address", "Public-Key", "Signature")


@dataclass(frozen=True, slots=True)
class SignedMessage:
    """A text with its claimed signature, which ``is_valid_message`` verifies."""

    text: str
    public_key: PublicKey
    signature: Signature

    @property
    def address(self) -> Address:
        """The account of the key."""
        return compute_address(self.public_key)


class WrongSignature(InvalidInput):
    """A signature that is not valid for this text and key."""

    def __init__(self, message: SignedMessage) -> None:
        self.address = message.address
        shown = b64encode(message.signature).decode()
        signer = encode_address(message.address)
        sentence = (
            f"The signature does not match: {signer} did not sign this exact text."
            " Either the text was changed, or someone else signed it."
        )
        super().__init__("signature", shown, f"one that {signer} made of this text", sentence=sentence)

    def __str__(self) -> str:
        return (
            f"the signature does not match: {encode_address(self.address)} has not signed exactly this text;"
            " the text was changed, or someone else signed it"
        )


def sign_bytes(private_key: Secret[bytes], domain: str, data: bytes) -> Signature:
    """Sign data for one purpose. Raises InvalidInput if the key's length is not 32 bytes."""
    return sign(private_key.reveal(), digest(domain, data))


def is_valid_bytes(public_key: bytes, domain: str, data: bytes, signature: bytes) -> bool:
    """Return whether the key signed the data for this purpose."""
    return is_valid_signature(public_key, digest(domain, data), signature)


def sign_message(private_key: Secret[bytes], text: str) -> SignedMessage:
    """Sign a message. Raises InvalidInput for invalid Unicode."""
    clean = _unify_lines(text)
    signature = sign_bytes(private_key, MESSAGE_DOMAIN, _encode_text(clean))
    return SignedMessage(clean, get_public_key(private_key.reveal()), signature)


def is_valid_message(message: SignedMessage) -> bool:
    """Return whether the message's key signed its text."""
    return is_valid_bytes(message.public_key, MESSAGE_DOMAIN, _encode_text(message.text), message.signature)


def format_armour(message: SignedMessage) -> str:
    """Return the armoured text of a signed message."""
    lines = ["- " + line if line.startswith("-") else line for line in message.text.split("\n")]
    values = (encode_address(message.address), message.public_key.hex(), b64encode(message.signature).decode())
    fields = [f"{name}: {value}" for name, value in zip(_FIELDS, values, strict=True)]
    return "\n".join((_BEGIN_MESSAGE, *lines, _BEGIN_SIGNATURE, *fields, _END, ""))


def parse_armour(armour: str) -> SignedMessage:
    """Parse an armoured message without verifying its signature.

    Raises InvalidInput or InvalidAddress with the invalid part, or if the key does not match the address.
    """
    lines = _unify_lines(armour).strip("\n ").split("\n")
    lines = [line.rstrip() if line.startswith("-----") else line for line in lines]
    if lines.count(_BEGIN_MESSAGE) == lines.count(_END) == 1:  # an e-mail may have text around it
        lines = lines[lines.index(_BEGIN_MESSAGE) : lines.index(_END) + 1]
    for marker, position in ((_BEGIN_MESSAGE, 0), (_BEGIN_SIGNATURE, -5), (_END, -1)):
        if len(lines) < 7 or lines[position] != marker or lines.count(marker) > 1:
            # the text may contain secrets and must not be shown
            sentence = f"The text must contain exactly one signed message, with the line {marker}."
            raise InvalidInput(
                "signed message", "another text", f"one message, with a line {marker}", sentence=sentence
            )
    values = []
    for name, line in zip(_FIELDS, lines[-4:-1], strict=True):
        found, _, value = line.partition(":")
        if found.strip() != name:
            sentence = (
                f"The signed message needs a line '{name}: …' in place of {quote_value(line) or 'an empty line'}."
            )
            raise InvalidInput("signed message", line, f"the line {name}: …", sentence=sentence)
        values.append(value.strip())
    address = decode_address(values[0])
    text = "\n".join(line[2:] if line.startswith("- ") else line for line in lines[1:-5])
    message = SignedMessage(text, PublicKey(_parse_hex(values[1])), Signature(_parse_base64(values[2])))
    if message.address != address:
        phrase = f"the key's own ({encode_address(message.address)})"
        raise InvalidInput(
            "signed message address", values[0], f"{encode_address(message.address)}, the key's own", phrase=phrase
        )
    return message


def verify_armour(armour: str) -> SignedMessage:
    """Parse and verify an armoured message. Raises InvalidInput if it is malformed or its signature is not valid."""
    message = parse_armour(armour)
    if not is_valid_message(message):
        raise WrongSignature(message)
    return message


def _unify_lines(text: str) -> str:
    return text.replace("\r\n", "\n").replace("\r", "\n")


def _encode_text(text: str) -> bytes:
    try:
        return text.encode()
    except UnicodeEncodeError as error:
        raise InvalidInput("message character", f"U+{ord(text[error.start]):04X}", "Unicode characters") from None


def _parse_hex(text: str) -> bytes:
    try:
        return bytes.fromhex(text)
    except ValueError:
        raise InvalidInput("public key", text, "64 hexadecimal digits") from None


def _parse_base64(text: str) -> bytes:
    try:
        return b64decode(text, validate=True)
    except ValueError:
        raise InvalidInput("signature", text, "64 bytes in base64") from None
