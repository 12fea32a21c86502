"""Joining and leaving a class: who may take which seat, with which token and first coins.

Codes and tickets are derived from the server's secret, the class's salt and the student. In a lesson that the class
only votes on, and in a network that a scenario has laid out, most numbers are seats without a node of their own
(``World.get_used_node``).
"""

import hmac
import re
from collections import Counter
from collections.abc import Collection, Sequence
from contextlib import suppress
from functools import partial
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.run.blocks.index import get_index
from app.run.classes.record import ClassRecord
from app.run.classes.students import Removal, Student
from app.run.payments.gifts import GIFT_TRIES, can_get_gift, get_settled, is_agreed
from app.run.saves.journal import NotStored
from app.run.session import Session
from app.server.authentication import Authenticator, Grant
from app.server.classroom.accounts import Accounts
from app.server.classroom.controls import Controls
from app.server.classroom.keys import ClassKeys
from app.server.classroom.lessons import has_staged_blocks
from app.server.classroom.names import are_confusable, check_name, check_scripts, tidy_name
from app.server.classroom.naming import WaitingRoom, generate_name, is_generated
from app.server.classroom.roster import Roster
from app.server.errors import Refusal
from app.server.host import SessionHost
from app.server.join_codes import UNKNOWN_MACHINE, JoinCodes, Machine
from chain.adversary.selfish_mining import Selfish
from chain.consensus.block_tree import BlockRecord
from chain.errors import CommandRefused, InvalidTransaction
from chain.simulation.commands import LeaveNode, RequestCoins, StopNode, TakeNode, TurnByzantine
from chain.simulation.double_spend_attack import get_people
from chain.simulation.world import World
from chain.units import COIN, Address, NodeId

WELCOME: Final = 100 * COIN
NAMES_PER_DEVICE: Final = 5
"""Enough for a shared tablet. Each new name gets coins, so leaving and joining must not go on forever."""
_IN_CLASS: Final = "~"
"""In a token's name, it comes before the class that the token is for. ``POST /run/tokens`` can't make such a name."""


class Seat(NamedTuple):
    """The node on which a student can join."""

    node: int
    student: Student
    is_new: bool = False
    """Whether the student needs to be admitted, as a newcomer or after a removal."""


def _find_informed(world: World, node: int) -> int:
    """Return the node that made the newest block, as it knows the faucet's latest payments; by default a person's."""
    newest = world.get_canonical(world.now_us)
    is_online = newest.height > 0 and world.network.links.is_online(newest.origin, world.now_us)
    return newest.origin if is_online else world.get_used_node(node)


def _is_running(world: World, node: int) -> bool:
    """Return whether a node is on and stays on. A class waits at 0 s, before the nodes that join late are stopped."""
    is_stopping = (world.now_us, StopNode(node)) in world.setup.events
    return world.network.links.is_online(node, world.now_us) and not is_stopping


def _rank_seat(world: World, seat: int) -> tuple[bool | int, ...]:
    """Return a key by which the best place for a newcomer comes first."""
    return (
        not _is_running(world, world.get_used_node(seat)),
        seat >= world.node_count and not world.setup.is_lesson,  # only a node of one's own can mine
        seat in world.setup.node_names.names,  # the student's name replaces one of the scenario's story
        seat < len(get_people(world)),  # people with nodes of their own attack the network
        seat,
    )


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


def seat_members(session: Session, students: Sequence[Student]) -> None:
    """Give the students of a class their nodes in a run, with coins if they are new there. All others leave it."""
    there = session.simulation.world.tables
    wanted = {one.node: TakeNode(one.node, one.name, one.address) for one in students if one.node is not None}
    nodes_by_name = {owner.name.casefold(): node for node, owner in wanted.items()}
    for node, owner in there.owners.items():
        blocks_name = nodes_by_name.get(owner.name.casefold(), node) != node
        if node not in wanted or wanted[node].address != owner.address or blocks_name:
            session.submit(LeaveNode(node))
    missing = [owner for node, owner in wanted.items() if there.owners.get(node) != owner]
    gives_coins = bool(missing) and not has_staged_blocks(session.simulation)
    for owner in missing:
        is_new = owner.node not in there.owners
        session.submit(owner)
        if is_new and gives_coins and not _has_been_here(session, Address(owner.address)):
            _send_gift(session, owner.node, Address(owner.address))


class Members:
    """The participants in a host's run."""

    def __init__(
        self, host: SessionHost, access: Authenticator, record: ClassRecord, controls: Controls, roster: Roster
    ) -> None:
        self.host = host
        self._controls = controls
        self._access = access
        self._roster = roster
        self._salt = record.salt
        self._checked_block: BlockRecord | None = None
        self.accounts = Accounts(roster, ClassKeys(access, host.saves.on_notice), record.wallets)
        self.codes = JoinCodes(access, controls, self._salt)
        self.waiting = WaitingRoom()
        self.is_early = not self._salt
        """Whether the class began in a release that gave it no id."""

    def find_seat(self, code: str, name: str, machine: Machine = UNKNOWN_MACHINE, device: str = "") -> Seat:
        """Return a student's own seat, or a free one. Raises CommandRefused and InvalidInput."""
        self._check_open(machine)
        name = tidy_name(name, self.host.world.setup.rules_version)
        device = self._identify(device)
        student = self._find_by_code(code, name)
        if student is None:
            self._check_class_code(code, machine)
            student = self._find_by_device(name, device)
        if student is None:
            name = generate_name(self._list_used_names()) if self._controls.naming == "generated" else name
            self._check_new_name(name)
            student = Student(self._roster.choose_id(name, device), name, key_name=name)
        elif student.node is not None:
            return Seat(student.node, student)
        elif student.is_enrolled:
            if any(other.name.casefold() == student.name.casefold() for other in self._roster.select("present")):
                raise CommandRefused("command/name", f"Another {student.name} is in the class. Ask your teacher.")
            return Seat(self._find_free_node(), student)
        self._check_admission(student.name, device)
        return Seat(self._find_free_node(), student, is_new=True)

    def _find_by_code(self, code: str, name: str) -> Student | None:
        """Return the student whose personal code this is."""
        needs_name = name and self._controls.naming != "generated"
        for student in self._roster.select("present", "left"):
            is_meant = not needs_name or are_confusable(name, student.name) or are_confusable(name, student.key_name)
            if is_meant and self.codes.fits(code, student.code_name):
                return student
        return None

    def _check_class_code(self, code: str, machine: Machine) -> None:
        """Raise Refusal for any other code. A personal one isn't called wrong, or its owner would join anew."""
        if not self.codes.fits(code) and self._find_by_code(code, name=""):
            raise Refusal("name", "This code goes with another name. Write yours exactly as before, with its accents.")
        self.codes.check(code, machine)

    def _find_by_device(self, name: str, device: str) -> Student | None:
        """Return the student who last joined with this name on this device."""
        users = self._list_users(device)
        if named := [student for student in users if are_confusable(name, student.name)]:
            # Look-alikes that an earlier release has let in may share a device, so the exact name comes first.
            # Of two namesakes from merged copies, only the one with a seat can sign in.
            return max(named, key=lambda one: (one.is_enrolled, one.name == name, one.node is not None, one.seated_ms))
        if name and self._controls.naming != "generated":
            return None
        return next((student for student in users if student.node is not None), None)  # the response was lost

    def _list_users(self, device: str) -> list[Student]:
        """Return the students whom a device can bring back."""
        removed = (student for student in self._roster.select("removed") if self._fits_naming(student.name))
        return [one for one in (*self._roster.select("present", "left"), *removed) if device and one.device == device]

    def _fits_naming(self, name: str) -> bool:
        """The teacher may have removed a student because of the name, and changed the naming to keep it out."""
        if self._controls.naming == "generated":
            return is_generated(name)
        return self._controls.naming != "listed" or name in self._controls.class_list

    def list_returning(self, device: str) -> list[str]:
        """Return the names under which absent students can return on a device."""
        absent = [student for student in self._list_users(self._identify(device)) if student.node is None]
        return sorted({student.name for student in absent if student.is_enrolled or not self._find_rival(student.name)})

    def offer_names(self, code: str, machine: Machine) -> list[str]:
        """Return the names of the class list that nobody present has. Raises CommandRefused and Refusal."""
        self._check_open(machine)
        self.codes.check(code, machine)
        if self._controls.naming != "listed":
            return []
        taken = {student.name for student in self._roster.select("present")}
        return [name for name in self._controls.class_list if name not in taken]

    def _check_open(self, machine: Machine) -> None:
        if self._controls.is_ended:
            raise CommandRefused("command/lock", "This class has ended.")
        self.codes.check_guesses(machine)

    def _list_used_names(self) -> set[str]:
        """Return the names that have an account or a ban."""
        return {*self._roster.get_key_names().values(), *(student.name for student in self._roster.list_all())}

    def _find_free_node(self) -> int:
        world = self.host.world
        owners = world.tables.owners
        running = (candidate for candidate in range(world.node_count) if _is_running(world, candidate))
        shared = range(world.node_count, world.seat_count)
        node: int | None = min(
            (candidate for candidate in (*running, *shared) if candidate not in owners),
            key=partial(_rank_seat, world),
            default=None,
        )
        if node is None:
            raise CommandRefused("command/node", f"All {world.seat_count} nodes are taken. Tell your teacher.")
        return node

    def _check_new_name(self, name: str) -> None:
        """Refuse a name that nobody can join with. Raises CommandRefused and Refusal."""
        is_listed = self._controls.naming == "listed"
        if is_listed and name not in self._controls.class_list:
            raise CommandRefused("command/name", "Choose your name as it is on the class list.")
        check_name(name, self.host.world.setup.rules_version, is_stored=is_listed)
        if not (is_listed or self._find_rival(name)):  # “has already joined” is the more helpful message
            check_scripts(name)

    def _is_banned(self, name: str, device: str) -> bool:
        banned = self._roster.select("banned")
        is_device_banned = bool(device) and any(student.device == device for student in banned)
        return is_device_banned or any(are_confusable(name, student.name) for student in banned)

    def _check_admission(self, name: str, device: str) -> None:
        """Refuse a newcomer, or someone who was removed, if the class can't take them. Raises CommandRefused."""
        if self._is_banned(name, device):
            raise CommandRefused("command/ban", "Your teacher has banned this name or device from the class.")
        is_listed = self._controls.naming == "listed"
        if rival := self._find_rival(name, apart=self._controls.class_list if is_listed else ()):
            verb = "has been in this class" if rival.node is None else "has already joined"
            advice = "If that is you, enter your own code instead. It is on your earlier page, and your teacher has it."
            ending = "" if is_listed else " If not, add a letter to your name."
            raise CommandRefused("command/name", f"{rival.name} {verb}. {advice}{ending}")
        if device and sum(student.device == device for student in self._roster.select("left")) >= NAMES_PER_DEVICE:
            text = f"{NAMES_PER_DEVICE} people have joined on this device. Return as one of them, or use another one."
            raise CommandRefused("command/device", text)
        if self._controls.is_locked and not self.waiting.is_approved(name, device):
            raise CommandRefused("command/lock", "The class is locked. Ask your teacher to let you in.")

    async def join(
        self, code: str, name: str, own: Address | None = None, machine: Machine = UNKNOWN_MACHINE, device: str = ""
    ) -> int:
        """Take the seat that ``find_seat`` returns, with coins if it is new. ``own`` is the participant's address."""
        await self.host.settle()  # no await from here until all is recorded, or two students could get the same node
        node, student, is_new = self.find_seat(code, name, machine, device)
        if is_new and self._controls.naming == "approved":
            self.waiting.admit(student.name, self._identify(device))
        if own == student.address:
            self.accounts.wallets.add(student.address.hex())
        if student.node is None or self.accounts.lacks_key(student):
            student = replace(student, address=own) if own else self.accounts.assign(student)
            self._take_node(student, node)
            if own:
                self.accounts.wallets.add(own.hex())
        if device:  # at a new address, a browser is a new device
            student = replace(student, device=self._identify(device))
        self._roster.seat(student, node)
        with suppress(NotStored):  # the journal catches up, and no one must be left without a token
            await self.host.store()
        return node

    def _take_node(self, student: Student, node: int) -> None:
        session = self.host.session
        address = Address(student.address)
        command = TakeNode(node, student.name, address)
        self.host.check_hold(command)
        if student.node is not None:  # another account replaces the present one
            session.submit(LeaveNode(node))
        session.submit(command)
        if not (_has_been_here(session, address) or has_staged_blocks(session.simulation)):
            _send_gift(session, node, address)

    def link(self, earlier: Student, student: Student, *, returns_account: bool) -> None:
        """Record that two students are the same person, who may get the earlier account back.

        The earlier entry then has the account that is given up, so that no newcomer gets it. The host must have
        settled. Raises CommandRefused.
        """
        if student.node is not None and returns_account:
            address = self.accounts.get_address(earlier)
            restored = replace(student, address=address, key_name=self._roster.get_key_names()[address])
            self._take_node(restored, student.node)
            self._roster.set_account(restored)
            earlier = replace(earlier, address=student.address, key_name=student.key_name)
        self._roster.link(earlier, student.id)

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
        if not owed or not is_agreed(world, settled):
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
        name = self._roster.get(node).ticket_name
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

    def _find_rival(self, name: str, own_id: str = "", apart: Collection[str] = ()) -> Student | None:
        """Return another student whose name looks like this one.

        The names in ``apart`` are different people's: an earlier release may have accepted look-alikes in a class list.
        """
        others = (student for student in self._roster.select("present", "left") if student.id != own_id)
        rivals = (student for student in others if student.name == name or student.name not in apart)
        return next((student for student in rivals if are_confusable(name, student.name)), None)

    async def rename(self, node: int, name: str) -> None:
        """Rename a student, which frees their old name. Raises CommandRefused."""
        await self.host.settle()
        rules_version = self.host.world.setup.rules_version
        name = tidy_name(name, rules_version)
        check_name(name, rules_version)
        student = self._roster.get(node)
        if rival := self._find_rival(name, student.id):
            raise CommandRefused("command/name", f"Another person is called {rival.name}.")
        command = TakeNode(node, name, student.address)
        self.host.check_hold(command)
        self.host.session.submit(command)
        if name != student.name:
            self.codes.withdraw(student.code_name)
            self._roster.rename(student, name)
        await self.host.store()

    def unseat(self, student: Student, removal: Removal | None) -> None:
        """Take a student out of the class. Their node keeps running. The host must have settled."""
        if student.node is not None:
            self._free_node(student.node)
        self._roster.unseat(student, removal)
        departures = self._controls.departures
        departures[student.ticket_name] = departures.get(student.ticket_name, 0) + 1
        if removal is not None:
            self.codes.withdraw(student.code_name)

    def _free_node(self, node: int) -> None:
        self.host.session.submit(LeaveNode(node))
        if isinstance(self.host.world.consensus.agents.get(NodeId(node)), Selfish):  # its next owner hasn't chosen this
            self.host.session.submit(TurnByzantine(node, "honest"))
