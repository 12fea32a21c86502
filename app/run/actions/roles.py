"""The roles and contracts of a scenario's applications, by the names that lessons give them, such as ``farm_2``."""

import re
from typing import NamedTuple

from chain.economy.application import Application
from chain.errors import InvalidInput
from chain.simulation.signer import Signer
from chain.simulation.world import World
from chain.units import Address


class Role(NamedTuple):
    """A user of an application."""

    application: Application
    person: int

    @property
    def signer(self) -> Signer:
        return self.application.signers[self.person]


def spell_name(name: str) -> str:
    """Return a name as one word: ``bank's founder`` becomes ``banks_founder``."""
    return re.sub(r"\W+", "_", name.replace("'", ""))


def list_roles(world: World) -> dict[str, Role]:
    """Return the roles of a run. Of two applications with the same role, the first one has the name."""
    roles: dict[str, Role] = {}
    contracts = list_planned_contracts(world)
    for application in _list_applications(world):
        for person in range(len(application.signers)):
            name = spell_name(application.get_person_name(person))
            roles.setdefault(f"{name}_person" if name in contracts else name, Role(application, person))
    return roles


def list_planned_contracts(world: World) -> dict[str, Address]:
    """Return the contracts of a run's applications, including those that are yet to be deployed."""
    contracts: dict[str, Address] = {}
    for application in _list_applications(world):
        for label, address in application.addresses.items():
            contracts.setdefault(spell_name(label), address)
    return contracts


def check_is_free(world: World, name: str) -> None:
    """Raise InvalidInput for a role that is still setting up its application.

    Another transaction would use up a nonce, and the planned contracts would end up at other addresses.
    """
    if role := list_roles(world).get(name):
        steps_left = role.application.steps[role.application.done :]
        if any(step.person == role.person for step in steps_left):
            allowed = f"a later time, as it is still setting up the scenario (steps left: {len(steps_left)})"
            sentence = f"'{name}' is still setting up the scenario (steps left: {len(steps_left)}). Try again later."
            raise InvalidInput("role", name, allowed, sentence=sentence)


def _list_applications(world: World) -> list[Application]:
    return [actor for actor in world.actors if isinstance(actor, Application)]
