"""The stories of applications, and of private and hybrid chains: a headline, figures and pictures.

An application's story is ``build_story`` in the module named like its own in chain/economy/applications. It is rebuilt
only when the head changes. If the module has an ``OPENING``, that is the headline until all contracts are deployed.
Its ``CAVEAT`` says what the chain can't know. If its headlines are too many to listen to, ``iter_milestones``
has what ``tell`` says instead.
"""

from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Hashable
from importlib import import_module
from pkgutil import iter_modules
from types import ModuleType
from typing import Final

from app.base.formatting import plural, to_sentence
from app.base.models import NamedValue
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.cache import per_world
from app.run.contracts.contracts import describe_data, get_interactions
from app.views.contracts.reader import ContractReader, Milestone, Story
from app.views.contracts.stories import consortium
from chain.economy.application import Application, Deploy, PlannedCall
from chain.errors import ChainroomError, describe_error
from chain.ledger.actions import Call
from chain.simulation.anchoring import get_anchoring
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Address, TimeUs

MAX_STEPS: Final = 12
"""Maximum number of upcoming steps to list."""
_MODULES: Final = frozenset(module.name for module in iter_modules(__path__) if not module.ispkg)
_get_stories = per_world(dict[Hashable, tuple[object, Story]])


def list_applications(simulation: Simulation) -> list[Application]:
    return [actor for actor in simulation.world.actors if isinstance(actor, Application)]


def find_application(simulation: Simulation, contract: Address) -> Application | None:
    return next(
        (application for application in list_applications(simulation) if contract in application.addresses.values()),
        None,
    )


def find_module(application: Application | type[Application]) -> ModuleType | None:
    """Return an application's story module, if any."""
    name = (application if isinstance(application, type) else type(application)).__module__.rpartition(".")[2]
    return import_module(f"{__name__}.{name}") if name in _MODULES else None


def find_story(simulation: Simulation, at_us: TimeUs, holders: Holders) -> Story | None:
    """Return the run's own story: that of its first application, or else of its private or hybrid chain."""
    applications = list_applications(simulation)
    if applications:
        return build_story(simulation, applications[0], at_us, holders)
    world = simulation.world
    if world.access.is_public:
        return None
    anchoring = get_anchoring(world)
    moment = (
        get_canonical(world, at_us).hash,
        anchoring.public.world.get_canonical(at_us).hash if anchoring else None,
        bisect_right(world.history.records, at_us, key=lambda record: record.time_us),
    )
    return _remember(world, world.access.kind, moment, lambda: consortium.build_story(world, at_us))


def find_milestones(simulation: Simulation, at_us: TimeUs, holders: Holders) -> list[Milestone] | None:
    """Return the milestones of the run's story so far, oldest first; None if it is told by its headlines."""
    applications = list_applications(simulation)
    iter_milestones = getattr(find_module(applications[0]), "iter_milestones", None) if applications else None
    if iter_milestones is None:
        return None
    reader = ContractReader(simulation, applications[0], at_us, holders)
    return sorted(iter_milestones(reader), key=lambda milestone: milestone.time_us) if reader.is_deployed() else []


def build_story(simulation: Simulation, application: Application, at_us: TimeUs, holders: Holders) -> Story:
    """Return an application's story at a point in time."""
    world = simulation.world
    subject = application.name, tuple(holders.labels.items())
    moment = get_canonical(world, at_us).hash, holders.participants
    return _remember(world, subject, moment, lambda: _compose(ContractReader(simulation, application, at_us, holders)))


def _remember(world: World, subject: Hashable, moment: object, build: Callable[[], Story]) -> Story:
    """Return a subject's story, which is built again only for another moment."""
    stories = _get_stories(world)
    if subject not in stories or stories[subject][0] != moment:
        stories[subject] = moment, build()
    return stories[subject][1]


def _compose(reader: ContractReader) -> Story:
    module = find_module(reader.application)
    try:
        if (opening := getattr(module, "OPENING", "")) and not reader.is_deployed():
            story = Story(opening)
        else:
            story = module.build_story(reader) if module is not None else _build_plain_story(reader)
    except ChainroomError as error:  # such as a price that has not been reported yet
        story = Story(f"Not available yet: {describe_error(error)}")
    return story._replace(
        headline=to_sentence(story.headline),
        fields=(*_build_plan_fields(reader), *story.fields),
        title=reader.application.title,
        caveat=getattr(module, "CAVEAT", ""),
    )


def _build_plan_fields(reader: ContractReader) -> tuple[NamedValue, ...]:
    """Return the progress of the application's setup and its next steps; empty once it is done."""
    application = reader.application
    done = application.count_done(reader.state)
    steps = application.steps
    if done == len(steps):
        return ()
    next_steps = [
        NamedValue(
            f"step-{index}",
            application.get_person_name(step.person),
            _describe_step(step),
            "muted" if index else "accent",
            note="" if index else "next",
        )
        for index, step in enumerate(steps[done : done + MAX_STEPS])
    ]
    return (
        NamedValue("plan", "getting ready", f"{done} of {len(steps)} steps", "pending", note="then people use it"),
        *next_steps,
    )


def _describe_step(step: Deploy | PlannedCall) -> str:
    contract = step.label.replace("_", " ")
    if isinstance(step, Deploy):
        return f"deploys {contract}"
    return f"calls {step.function} on {contract}" if step.function else f"sends coins to {contract}"


def _build_plain_story(reader: ContractReader) -> Story:
    """Build a generic story: the latest call, the contracts and their users."""
    application = reader.application
    interactions = {
        label: get_interactions(reader.world, address, reader.at_us) for label, address in application.addresses.items()
    }
    sent = {interaction.signed.id: interaction for label in interactions for interaction in interactions[label]}
    if not sent:
        return Story(f"{application.title}: its contracts are being deployed.")
    last = max(sent.values(), key=lambda interaction: (interaction.block.height, interaction.position))
    action = last.signed.transaction.action
    headline = f"{reader.name(last.signed.sender)} deployed a contract."
    if isinstance(action, Call):
        label = next(label for label, address in application.addresses.items() if address == action.contract)
        call = describe_data(action.data, application.get_abi(label), reader.holders)
        headline = f"{reader.name(last.signed.sender)} called {label.replace('_', ' ')}: {call}."
    users = Counter(interaction.signed.sender for interaction in sent.values())
    contract_fields = [
        NamedValue(
            label,
            label.replace("_", " "),
            plural(len(calls), "call"),
            "strong",
            note=reader.coins(reader.get_coins(label)),
        )
        for label, calls in interactions.items()
        if calls
    ]
    user_fields = [
        NamedValue(f"user-{rank}", reader.name(who), plural(count, "transaction"))
        for rank, (who, count) in enumerate(users.most_common())
    ]
    return Story(headline, (*contract_fields, *user_fields))
