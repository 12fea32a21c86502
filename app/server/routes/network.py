"""The run, its tokens, nodes and faults."""

from typing import Annotated

from fastapi import Body, Depends, HTTPException, Path, Request
from pydantic import BaseModel, Field

from app.base.formatting import name_node
from app.run.address_holders import find_people
from app.run.blocks.heads import get_canonical, get_node_head
from app.run.faults.syntax import parse_fault, write_fault
from app.run.protocols.presentation import describe_role
from app.server.actions import perform_action
from app.server.authentication import Grant, Role, find_grant, is_teacher
from app.server.host import SessionHost
from app.server.routes.base import Hex, ListPage, Part, Run, build_router, fill
from chain.simulation.commands import Heal
from chain.simulation.faults import ActiveFault
from chain.units import NEVER

run = build_router("run")
nodes = build_router("nodes")
faults = build_router("faults")


class RunModel(BaseModel):
    """The current state of the run."""

    name: str = Field(examples=["classroom"], description="Name of the scenario.")
    seed: int
    chain_id: int = Field(description="Required in every transaction.")
    node_count: int
    now_us: int = Field(description="Virtual time, in microseconds.")
    speed: float = Field(description="Virtual seconds per second.")
    is_playing: bool
    hash: Hex = Field(description="The newest block of the best chain.")
    height: int
    role: Role = Field(description="The role of your token.")


class NodeModel(BaseModel):
    """The current state of a node."""

    node: int
    name: str = Field(examples=["n07"])
    city: str
    role: str = Field(examples=["miner"])
    is_online: bool
    hash: Hex = Field(description="Head of the node's chain.")
    height: int


class FaultModel(BaseModel):
    """An active or past fault."""

    number: int
    fault: str = Field(examples=["partition europe for 2m"])
    nodes: tuple[int, ...]
    since_us: int
    until_us: int | None = Field(description="Null while it is active.")


FaultText = Annotated[str, Body(embed=True, max_length=1000, examples=["partition europe for 2m"])]


@run.get("")
async def get_run(host: Run, grant: Annotated[Grant, Depends(find_grant)]) -> RunModel:
    """Return the current state of the run."""
    session = host.session
    run = host.session.simulation
    sources = (run.scenario, session, run, host.world.setup.ledger, host.world)
    head = get_canonical(host.world, host.now_us)
    return fill(RunModel, head, *sources, role=grant.role, seed=run.seed, is_playing=host.is_playing)


@run.post("/tokens", status_code=201, dependencies=is_teacher)
async def issue_token(
    request: Request,
    role: Annotated[Role, Body()],
    name: Annotated[str, Body(pattern="^[a-zA-Z0-9_-]{1,40}$", examples=["my-script"])],
) -> str:
    """Issue a token. It is valid until the server's secret is deleted."""
    return str(request.app.state.access.issue(role, name))


@run.post("/actions", status_code=201, dependencies=is_teacher)
async def act(host: Run, text: FaultText) -> None:
    """Run an action of the lesson language: `partition europe for 2m`, `heal`, `attack eclipse`, `stop-node node=3`.

    The names of nodes and of participants stand for those nodes: `partition @Ana for 1m`.
    """
    await perform_action(host, text)


def _describe_node(host: SessionHost, node: int) -> NodeModel:
    world = host.world
    now_us = host.now_us
    about = {"node": node, "name": name_node(world, node), "role": describe_role(world, node)}
    is_online = world.network.links.is_online(node, now_us)
    return fill(NodeModel, get_node_head(world, node, now_us), world.network.places[node], is_online=is_online, **about)


@nodes.get("")
async def list_nodes(host: Run, part: Part) -> ListPage[NodeModel]:
    """List nodes, highest number first."""
    return part.cut(range(host.world.node_count), lambda node: _describe_node(host, node))


@nodes.get("/{node}")
async def get_node(host: Run, node: Annotated[int, Path(ge=0)]) -> NodeModel:
    """Return a node."""
    if node >= host.world.node_count:
        raise HTTPException(404, "There is no such node.")
    return _describe_node(host, node)


def _describe_fault(active: ActiveFault) -> FaultModel:
    return fill(
        FaultModel,
        active,
        until_us=None if active.until_us == NEVER else active.until_us,
        fault=write_fault(active.command),
    )


@faults.get("")
async def list_faults(host: Run, part: Part) -> ListPage[FaultModel]:
    """List faults, newest first."""
    return part.cut(host.world.faults, _describe_fault)


@faults.post("", status_code=201, dependencies=is_teacher)
async def begin_fault(host: Run, fault: FaultText) -> FaultModel:
    """Start a fault now, such as `partition europe for 2m`."""
    number = len(host.world.faults)
    await host.submit(parse_fault(find_people(host.world, fault)))
    return _describe_fault(host.world.faults[number])


@faults.delete("", dependencies=is_teacher)
async def heal(host: Run) -> None:
    """End all faults and restore all links."""
    await host.submit(Heal())


@faults.delete("/{number}", dependencies=is_teacher)
async def end_fault(host: Run, number: Annotated[int, Path(ge=1)]) -> None:
    """End a fault."""
    await host.submit(Heal(number))
