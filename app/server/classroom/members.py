"""The participants of a class, each with a name, a node, a key and coins.

Codes and tickets are derived from the server's secret, the class's salt and the participants' names, and the run
records who owns which node. In a lesson that the class only votes on, most numbers are seats without a node of their
own (``World.get_used_node``). For keys, see keys.py.
"""

import hmac
import re
from collections import Counter
from collections.abc import Collection, Sequence
from contextlib import suppress
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import plural
from app.run.blocks.heads import get_node_head
from app.run.blocks.index import get_index
from app.run.classes.record import ClassRecord, Member
from app.run.payments.gifts import can_get_gift, get_settled
from app.run.saves.journal import NotStored
from app.run.session import Session
from app.server.authentication import Authenticator, Grant
from app.server.classroom.controls import Absentee, Controls
from app.server.classroom.keys import ClassKeys
from app.server.classroom.lessons import has_staged_blocks
from app.server.classroom.names import are_confusable, check_name, check_scripts, tidy_name
from app.server.classroom.naming import WaitingRoom, generate_name
from app.server.host import SessionHost
from app.server.join_codes import UNKNOWN_MACHINE, JoinCodes, Machine
from chain.adversary.selfish_mining import Selfish
from chain.consensus.block_tree import BlockRecord
from chain.errors import CommandRefused, InvalidTransaction
from chain.simulation.commands import LeaveNode, RequestCoins, TakeNode, TurnByzantine
from chain.simulation.double_spend_attack import get_people
from chain.simulation.facts import is_ancestor
from chain.simulation.signer import Signer
from chain.simulation.world import World
from chain.units import COIN, Address, NodeId

WELCOME: Final = 100 * COIN
GIFT_TRIES: Final = 10
"""Requests for one account after which the class gives up, since a network may refuse the faucet for good."""
NAMES_PER_DEVICE: Final = 5
"""Enough for a shared tablet. Each new name gets coins, so leaving and joining must not go on forever."""
_IN_CLASS: Final = "~"
"""In a token's name, it comes before the class that the token is for. ``POST /run/tokens`` can't make such a name."""


class Seat(NamedTuple):
    """The node and the name with which someone can join."""

    node: int
    name: str
    is_new: bool = False


def _find_informed(world: World, node: int) -> int:
    """Return the node that made the newest block, as it knows the faucet's latest payments; by default a person's."""
    newest = world.get_canonical(world.now_us)
    is_online = newest.height > 0 and world.network.links.is_online(newest.origin, world.now_us)
    return newest.origin if is_online else world.get_used_node(node)


def _has_been_here(session: Session, address: Address) -> bool:
    """Return whether an account has had its first coins."""
    world = session.simulation.world
    payments = get_index(world).get_payments(address, session.now_us)
    return any(payment.signed.sender == world.faucet.address for payment in payments)


def _send_gift(session: Session, node: int, address: Address) -> None:
    """Ask the faucet for a participant's first coins."""
    world = session.simulation.world
    for giver in (_find_informed(world, node), world.get_used_node(node)):
        with suppress(CommandRefused, InvalidTransaction):  # if the faucet is busy, the teacher can give coins
            session.submit(RequestCoins(giver, address, WELCOME * world.setup.ledger.gwei))
            return


def _is_agreed(world: World, block: BlockRecord) -> bool:
    """Return whether all nodes that are switched on have a block in their chain."""
    online = (NodeId(node) for node in range(world.node_count) if world.network.links.is_online(node, world.now_us))
    return all(is_ancestor(world, block, get_node_head(world, node, world.now_us)) for node in online)


def _find_absentee(people: list[Absentee], name: str) -> Absentee | None:
    return next((one for one in people if are_confusable(name, one.name) or are_confusable(name, one.first_name)), None)


def seat_members(session: Session, members: Sequence[Member]) -> None:
    """Give the members of a class their nodes in a run, with coins if they are new there. All others leave it."""
    there = session.simulation.world.tables
    addresses = {member.node: member.address for member in members}
    for node, owner in there.owners.items():
        if addresses.get(node) != owner.address:
            session.submit(LeaveNode(node))
    owners = [TakeNode(member.node, member.name, member.address) for member in members]
    if all(there.owners.get(owner.node) == owner for owner in owners):
        return
    gives_coins = not has_staged_blocks(session.simulation)
    joined = [TakeNode(member.node, member.first_name, member.address) for member in members]
    for owner in (*joined, *owners):  # first the names they joined with, so that two never share one
        is_new = owner.node not in there.owners
        if is_new or there.owners[owner.node] != owner:
            session.submit(owner)
        if is_new and gives_coins and not _has_been_here(session, Address(owner.address)):
            _send_gift(session, owner.node, Address(owner.address))


class Members:
    """The participants in a host's run."""

    def __init__(self, host: SessionHost, access: Authenticator, record: ClassRecord, controls: Controls) -> None:
        self.host = host
        self._controls = controls
        self._access = access
        self.keys = ClassKeys(access, host.saves.on_notice)
        self._salt = record.salt
        self._devices = dict(record.devices)
        """Identifies the device from which each owner joined. It can join again if the response was lost."""
        self._names: tuple[object, dict[bytes, str]] = (None, {})
        self._checked_block: BlockRecord | None = None
        self._wallets = self._guess_wallets() if record.wallets is None else set(record.wallets)
        self.codes = JoinCodes(access, controls, self._salt)
        self.waiting = WaitingRoom()
        self.is_early = not self._salt
        """Whether the class began in a release that gave it no id."""

    def build_notes(self) -> dict[str, Any]:
        """Return the fields of the class's record that are about the participants."""
        return {"members": self.list_all(), "devices": self._devices, "wallets": sorted(self._wallets)}

    def list_all(self) -> list[Member]:
        """Return those who have a seat."""
        first_names = self.get_first_names()
        owners = self.host.world.tables.owners.values()
        return [Member(owner.node, owner.name, first_names[owner.address], owner.address) for owner in owners]

    def find_seat(self, code: str, name: str, machine: Machine = UNKNOWN_MACHINE, device: str = "") -> Seat:
        """Return a participant's own seat, or a free one for a newcomer. Raises CommandRefused and InvalidInput."""
        self._check_open(machine)
        world = self.host.world
        name = tidy_name(name, world.setup.rules_version)
        device = self._identify(device)
        is_generated = self._controls.naming == "generated"

        def is_back(known_name: str, known_device: str | None) -> bool:
            is_same_device = bool(device) and device == known_device
            return self.codes.fits(code, known_name) or (is_same_device and self.codes.fits(code))

        # Look-alikes that an earlier release has let in may share a device, so the exact name comes first.
        has_left = any(person.name == name for person in self._controls.left)
        for owner in sorted(world.tables.owners.values(), key=lambda owner: owner.name != name):
            is_meant = is_generated or not name or (are_confusable(owner.name, name) and not has_left)
            if is_meant and is_back(owner.name, self._devices.get(owner.node)):
                return Seat(int(owner.node), owner.name)
        for person in sorted(self._controls.left, key=lambda person: person.name != name):
            is_named = _find_absentee([person], name) is not None
            if is_named or is_generated or not name:
                own_device = person.device if is_named else None  # otherwise it is the next student on a shared tablet
                if is_back(person.name, own_device):
                    return Seat(self._find_free_node(), person.name)
        self.codes.check(code, machine)
        if is_generated:
            name = generate_name(self._list_used_names())
        self._check_newcomer(name, device)
        return Seat(self._find_free_node(), name, is_new=True)

    def offer_names(self, code: str, machine: Machine) -> list[str]:
        """Return the names of the class list that nobody present has. Raises CommandRefused and Refusal."""
        self._check_open(machine)
        self.codes.check(code, machine)
        if self._controls.naming != "listed":
            return []
        owners = self.host.world.tables.owners.values()
        taken = {name for owner in owners for name in (owner.name, self.get_first_names()[owner.address])}
        return [name for name in self._controls.class_list if name not in taken]

    def _check_open(self, machine: Machine) -> None:
        if self._controls.is_ended:
            raise CommandRefused("command/lock", "This class has ended.")
        self.codes.check_guesses(machine)

    def _list_used_names(self) -> set[str]:
        """Return the names that have an account or a ban."""
        log = self.host.session.simulation.log
        joined = {entry.command.name for entry in log if isinstance(entry.command, TakeNode)}
        absent = {person.name for person in (*self._controls.left, *self._controls.banned)}
        return joined | absent | self._controls.departures.keys()

    def _find_free_node(self) -> int:
        world = self.host.world
        owners = world.tables.owners
        simulated = len(get_people(world))  # people with nodes of their own, who attack the network, so those come last
        running = (
            candidate for candidate in range(world.node_count) if world.network.links.is_online(candidate, world.now_us)
        )
        shared = range(world.node_count, world.seat_count)
        node: int | None = min(
            (candidate for candidate in (*running, *shared) if candidate not in owners),
            key=lambda candidate: (candidate < simulated, candidate),
            default=None,
        )
        if node is None:
            raise CommandRefused("command/node", f"All {world.seat_count} nodes are taken. Tell your teacher.")
        return node

    def _check_newcomer(self, name: str, device: str) -> None:
        """Refuse someone who is not known to have been in the class. Raises CommandRefused and Refusal."""
        banned = self._controls.banned
        if _find_absentee(banned, name) or any(device and device == person.device for person in banned):
            raise CommandRefused("command/ban", "Your teacher has banned this name or device from the class.")
        is_listed = self._controls.naming == "listed"
        if is_listed and name not in self._controls.class_list:
            raise CommandRefused("command/name", "Choose your name as it is on the class list.")
        check_name(name, self.host.world.setup.rules_version)
        if taken := self._find_namesake(name, apart=self._controls.class_list if is_listed else ()):
            verb = "has been in this class" if _find_absentee(self._controls.left, name) else "has already joined"
            advice = "If that is you, enter your own code instead. It is on your earlier page, and your teacher has it."
            ending = "" if is_listed else " If not, add a letter to your name."
            raise CommandRefused("command/name", f"{taken} {verb}. {advice}{ending}")
        if not is_listed:
            check_scripts(name)
        if device and sum(person.device == device for person in self._controls.left) >= NAMES_PER_DEVICE:
            text = f"{NAMES_PER_DEVICE} people have joined on this device. Return as one of them, or use another one."
            raise CommandRefused("command/device", text)
        if self._controls.is_locked and not self.waiting.is_approved(name, device):
            raise CommandRefused("command/lock", "The class is locked. Ask your teacher to let you in.")

    async def join(
        self, code: str, name: str, own: Address | None = None, machine: Machine = UNKNOWN_MACHINE, device: str = ""
    ) -> int:
        """Take the seat that ``find_seat`` returns, with coins if it is new. ``own`` is the participant's address."""
        await self.host.settle()  # no await from here to TakeNode, or two participants could get the same node
        node, name, is_new = self.find_seat(code, name, machine, device)
        if is_new and self._controls.naming == "approved":
            self.waiting.admit(name, self._identify(device))
        world = self.host.world
        owner = world.tables.owners.get(node)
        if owner is not None and own == owner.address:
            self._wallets.add(owner.address.hex())
        if device:  # at a new address, a browser is a new device
            self._devices[node] = self._identify(device)
        if owner is not None and not self.lacks_key(owner):
            return node
        if own:
            self._wallets.add(own.hex())
        if owner is not None:  # a new account replaces the one whose key is missing
            self.host.session.submit(LeaveNode(node))
        absent = next((person for person in self._controls.left if person.name == name and owner is None), None)
        address = own or self._find_address(absent.first_name if absent else name)
        if absent is not None:
            self._controls.left.remove(absent)
            if address not in self.get_first_names():  # left before this run began; the key derives from this name
                self.host.session.submit(TakeNode(node, absent.first_name, address))
        with suppress(NotStored):  # the journal catches up, and no one must be left without coins or a token
            await self.host.submit(TakeNode(node, name, address))
        await self.host.settle()
        if not (_has_been_here(self.host.session, address) or has_staged_blocks(self.host.session.simulation)):
            _send_gift(self.host.session, node, address)
            with suppress(NotStored):
                await self.host.store()
        return node

    def repeat_lost_gifts(self) -> None:
        """Send the first coins again to those whom they can no longer reach.

        Which gifts a split has undone is known only once all nodes build on the same settled block.
        """
        session = self.host.session
        world = self.host.world
        if not world.tables.owners or not session.is_at_work or session.is_busy:
            return
        settled = get_settled(world, world.now_us)
        if settled is self._checked_block:
            return
        self._checked_block = settled
        owed = [owner for owner in world.tables.owners.values() if not can_get_gift(world, owner.address, world.now_us)]
        if not owed or not _is_agreed(world, settled):
            return
        commands = (entry.command for entry in session.simulation.log)
        tries = Counter(command.address for command in commands if isinstance(command, RequestCoins))
        for owner in owed:
            if 0 < tries[owner.address] < GIFT_TRIES:
                _send_gift(session, owner.node, owner.address)

    def _identify(self, device: str) -> str:
        """Return what saved runs contain instead of a device's secret. It is the same on another computer."""
        if not device:
            return ""
        if not self._salt:
            return self._access.derive(f"device {device}").hex()[:16]
        return hmac.digest(self._salt.encode(), device.encode(errors="replace"), "sha256").hex()[:16]

    def get_ticket(self, node: int) -> str:
        """Return the name in the token of a node's owner. It differs in other classes, and once they have left."""
        name = self.get_first_names()[self.host.world.tables.owners[node].address]
        departures = self._controls.departures.get(name, 0)
        purpose = f"ticket{self._salt}/{departures} {name}" if departures else f"ticket{self._salt} {name}"
        return self._add_class(f"{node}-{self._access.derive(purpose).hex()[:16]}")

    def issue_teacher_token(self) -> str:
        """Return the token of the teacher's link."""
        return self._access.issue("teacher", self._add_class("teacher"))

    def _add_class(self, name: str) -> str:
        return f"{name}{_IN_CLASS}{self._salt}" if self._controls.has_own_tokens else name

    def is_owner(self, node: int, ticket: str) -> bool:
        """Return whether a ticket belongs to a node's present owner, in a class that has not ended."""
        return not self._controls.is_ended and node in self.host.world.tables.owners and self.get_ticket(node) == ticket

    def limit_grant(self, grant: Grant) -> Grant | None:
        """Return what a token is worth here: nothing if it is another class's. Someone who has left can only read."""
        name = grant.name.partition(_IN_CLASS)[0]
        ticket = re.fullmatch(r"([0-9]+)-[0-9a-f]{16}", name) if grant.role == "participant" else None
        is_of_class = ticket is not None or grant.role == name == "teacher"
        if is_of_class and grant.name != self._add_class(name):
            return None
        if ticket is not None and not self.is_owner(int(ticket[1]), grant.name):
            return Grant("reader", grant.name)
        return grant

    def get_signer(self, name: str) -> Signer:
        """Return the signer of a participant without a wallet, by the name they joined with."""
        return Signer(self.keys.derive(name))

    def get_owner_signer(self, node: int) -> Signer:
        """Return the signer of a node's owner."""
        address = self.host.world.tables.owners[node].address
        return Signer(self._find_key(address) or self.keys.derive(self.get_first_names()[address]))

    def find_signer(self, address: bytes) -> Signer | None:
        """Return the signer of a present or former participant, or None if the key is not on this computer."""
        key = self._find_key(address) if address in self.get_first_names() else None
        return None if key is None else Signer(key)

    def _find_key(self, address: bytes) -> bytes | None:
        return self.keys.find(self.get_first_names()[address], address)

    def lacks_key(self, owner: TakeNode) -> bool:
        """Return whether a participant's key should be on this computer but is not."""
        return owner.address.hex() not in self._wallets and self._find_key(owner.address) is None

    def explain_missing_keys(self) -> str:
        """Return whose keys are missing and what follows from it, or an empty string."""
        names = [owner.name for owner in self.host.world.tables.owners.values() if self.lacks_key(owner)]
        if not names:
            return ""
        return (
            f"The keys of {plural(len(names), 'person', 'people')} are missing: {', '.join(names)}. The class comes "
            "from another computer, or server.key has changed. Each gets a new account with new coins on joining again "
            "with their “code to rejoin” from your page. To keep the old accounts, stop now, and import the class "
            "from 'saves export --with-keys' or restore server.key."
        )

    def _guess_wallets(self) -> set[str]:
        """Return the addresses without a key here, unless none has one: then the keys are more likely lost."""
        addresses = self.get_first_names()
        foreign = {address.hex() for address in addresses if self._find_key(address) is None}
        return foreign if len(foreign) < len(addresses) else set()

    def get_first_names(self) -> dict[bytes, str]:
        """Return the names that all participants so far joined with, by address.

        Keys and tickets derive from them, so renaming doesn't change them.
        """
        run = self.host.session.simulation
        owners = self.host.world.tables.owners
        if self._names[0] is not owners:
            taken = [entry.command for entry in run.log if isinstance(entry.command, TakeNode)]
            self._names = owners, {owner.address: owner.name for owner in reversed((*taken, *owners.values()))}
        return self._names[1]

    def _find_address(self, name: str) -> Address:
        """Return the address of someone who had left the class, if its key is here, or else a new one."""
        run = self.host.session.simulation
        present = {owner.address for owner in self.host.world.tables.owners.values()}
        latest = {entry.command.address: entry.command.name for entry in run.log if isinstance(entry.command, TakeNode)}
        waiting = {person.first_name for person in self._controls.left} - {name}
        for address, first in sorted(self.get_first_names().items(), key=lambda item: item[1] != name):
            is_named = are_confusable(name, first) or are_confusable(name, latest.get(address, first))
            if is_named and first not in waiting and address not in present and self._find_key(address) is not None:
                return Address(address)
        return self.get_signer(name).address

    def _find_namesake(self, name: str, node: int = -1, apart: Collection[str] = ()) -> str:
        """Return another person's name that looks like this one, or an empty string.

        Names that people joined with count, too, as their keys derive from them. The names in ``apart`` are
        different people's: an earlier release may have accepted look-alikes in a class list.
        """
        others = [owner for owner in self.host.world.tables.owners.values() if owner.node != node]
        names = [known for owner in others for known in (owner.name, self.get_first_names()[owner.address])]
        names += [known for person in self._controls.left for known in (person.name, person.first_name)]
        rivals = (known for known in names if known == name or known not in apart)
        return next((known for known in rivals if are_confusable(name, known)), "")

    async def rename(self, node: int, name: str) -> None:
        """Rename a participant. Raises CommandRefused."""
        rules_version = self.host.world.setup.rules_version
        name = tidy_name(name, rules_version)
        check_name(name, rules_version)
        if taken := self._find_namesake(name, node):
            raise CommandRefused("command/name", f"Another person is called {taken}, or has joined with this name.")
        owner = self._get_owner(node)
        if name != owner.name:
            self.codes.withdraw(owner.name)
        await self.host.submit(replace(owner, name=name))

    def remove(self, node: int) -> Absentee:
        """Remove a participant, whose node keeps running. The host must have settled. Raises CommandRefused."""
        owner = self._get_owner(node)
        first_name = self.get_first_names()[owner.address]
        self.host.session.submit(LeaveNode(node))
        if isinstance(self.host.world.consensus.agents.get(NodeId(node)), Selfish):  # its next owner hasn't chosen this
            self.host.session.submit(TurnByzantine(node, "honest"))
        self._controls.departures[first_name] = self._controls.departures.get(first_name, 0) + 1
        return Absentee(name=owner.name, first_name=first_name, device=self._devices.pop(node, ""))

    def _get_owner(self, node: int) -> TakeNode:
        owner: TakeNode | None = self.host.world.tables.owners.get(node)
        if owner is None:
            raise CommandRefused("command/node", "This person has already left the class.")
        return owner
