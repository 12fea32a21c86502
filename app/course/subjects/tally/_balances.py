"""What a token's contract answers, now or after the calls that a step would make."""

from typing import Final, NamedTuple

from app.course.probe import Probe
from app.course.subjects.planning import iter_calls_of
from app.course.subjects.subject import Moment
from app.run.actions.language import find_account, find_address
from app.run.payments.tokens import Token, TokenReader
from chain.contracts.evm.message import Message
from chain.contracts.evm.transaction import execute_message
from chain.errors import InvalidInput

MAX_HOLDERS: Final = 5
OTHERS: Final = "others"


class Balances(NamedTuple):
    """In the token's own units."""

    token: Token
    balances: dict[str, int]
    supply: int
    refusal: str = ""

    def get_share(self, name: str) -> float:
        """Return a holder's share of the supply, from 0 to 1."""
        return self.balances[name] / self.supply if self.supply else 0

    def format_share(self, name: str) -> str:
        """Return that share in per cent."""
        return f"{round(100 * self.get_share(name), 1):g} %"

    def format(self, amount: int) -> str:
        """Return an amount with its unit."""
        return f"{self.token.format_whole(amount)} {self.token.unit}"


class Book(NamedTuple):
    """A token and some of its holders, named as in actions. Any other holders are added up."""

    token: str
    holders: tuple[str, ...]

    def list_calls(self, moment: Moment, function: str) -> tuple[Message, ...]:
        """Return the step's calls of one of the token's functions."""
        address, abi = moment.remember(self.token, lambda: find_account(moment.world, self.token))
        calls = iter_calls_of(moment, address, abi.get_function(function))
        gas = moment.world.setup.ledger.gas_limit
        return tuple(Message(sender, address, gas, call.value, call.data) for sender, call in calls)

    def read(self, moment: Moment, probe: Probe, calls: tuple[Message, ...] = ()) -> Balances:
        """Return the balances after some calls, which run on a copy of the state. Raises InvalidInput."""
        key = (self, probe.head.hash, *((call.sender, call.data) for call in calls))
        return moment.remember(key, lambda: self._ask(probe, calls))

    def _ask(self, probe: Probe, calls: tuple[Message, ...]) -> Balances:
        world = probe.world
        address, abi = find_account(world, self.token)
        host, context = world.ledger.open_next(probe.head.hash, probe.head.block.header.time_us + 1)
        results = [execute_message(host, context, call, write=True) for call in calls]
        reader = TokenReader(host, context)
        token = reader.read_token(address)
        supply = reader.read_number(address, "totalSupply()")
        if supply is None or not token.decimals.isdecimal():
            raise InvalidInput("token", self.token, "a token that is deployed when the step begins")
        balances = {
            name: reader.read_number(address, "balanceOf(address)", find_address(world, name)) or 0
            for name in self.holders
        }
        balances[OTHERS] = supply - sum(balances.values())
        refusal = next((abi.explain_revert(result.output) for result in results if not result.success), "")
        return Balances(token, balances, supply, refusal)


def format_holder(name: str) -> str:
    """Return the name of an account as a label."""
    return name[0].upper() + name[1:].replace("_", " ")
