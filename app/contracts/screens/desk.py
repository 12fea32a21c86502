"""The selected contract's form: call view functions, dry-run transactions, and send them through the wallet.

View functions are free and run on the state at the cursor. Transactions are first tried on the state of the wallet's
node; one that would fail is explained and not sent. Contract code can run long, so it takes turns with the interface.
"""

import re
from collections.abc import Mapping
from functools import partial
from typing import Any

from msgspec.json import encode as encode_json
from textual import work
from textual.widgets import Input

from app.commands import name_keys
from app.contracts.calls import DryRun, build_call, build_create, counts_coins, is_amount, read_function, try_action
from app.contracts.contracts import ContractLibrary, Deployed, describe_log
from app.contracts.debugger import Debugger
from app.contracts.deployment_size import Misfit, find_misfit
from app.contracts.failures import LARGE_BLOCKS
from app.contracts.linking import explain_missing
from app.contracts.screens.form import CallRequest, ContractForm
from app.contracts.values import Resolve, format_value, parse_value
from app.formatting import format_coins, format_count, format_ethereum_fee, read_amount
from app.run.address_holders import Holders
from app.run.advice import get_advice
from app.run.engine_thread import run_in_turns
from app.run.heads import get_canonical
from app.run.session import PAST
from app.run.starting import Source
from app.shell.dialogs import ChoiceDialog
from app.storage.accounts import WalletAccount
from app.wallet.payments import FAUCET_AMOUNT
from app.wallet.screens.holders import get_holders
from app.wallet.screens.pay import review_and_send
from app.wallet.screens.program import WalletProgram
from app.wallet.signing import open_state
from app.widgets.models import Choice
from chain.contracts.abi import Abi, Function, Parameter
from chain.contracts.artifact import Artifact
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import Call, Create
from chain.ledger.parameters import LedgerParameters
from chain.simulation.commands import PublishContract, RequestCoins
from chain.units import SECOND, Address, NodeId

NO_ACCOUNT = (
    f"A call needs an account to sign and pay for it. To get one, press {name_keys('go.wallet', 'wallet.faucet')}."
)
MAX_EVENTS: int = 8
"""Maximum number of events to list for a dry run."""
MOMENT = re.compile(r"(deadline|end|expires|until|ready)_s$")
"""Names of arguments that are timestamps in seconds, not durations."""


class ContractDesk(ContractForm):
    """The functions of the selected contract: fill one in, try it, then send it."""

    app: WalletProgram

    def __init__(self, library: ContractLibrary, **options: Any) -> None:
        super().__init__(**options)
        self._library = library
        self._artifact: Artifact | None = None
        self._contract: Address | None = None
        """The deployed contract; None for a library contract."""
        self._links: Mapping[str, Address] = {}
        """The addresses of the external libraries that the contract needs, as far as they are deployed."""
        self.misfit: Misfit | None = None
        """Why the library contract doesn't fit into this run's blocks."""
        self._failed: Debugger | None = None

    def show_contract(self, chosen: Deployed | None, artifact: Artifact | None, links: Mapping[str, Address]) -> None:
        """Show the functions of a deployed contract, or the constructor of a library contract."""
        self._artifact = artifact
        self._links = links
        self._contract = chosen.address if chosen is not None else None
        functions: tuple[Function, ...]
        if artifact is None:
            functions = ()
        elif chosen:
            functions = artifact.abi.functions
        else:
            functions = (artifact.abi.constructor,)
        self.show(functions, self._contract)
        self.misfit = None
        if artifact is not None and chosen is None:
            self.misfit = find_misfit(artifact.bytecode, artifact.runtime, self.app.ledger.gas_limit)
        self.show_hindrance()

    def find_hindrance(self) -> str:
        """Return why no transaction can be sent from this form, whatever is typed. Asking is always possible."""
        if self.misfit is not None:
            return self.misfit.reason
        if missing := self._explain_missing_library():
            return missing
        request = self.get_request()
        if request is None or request.function.reads_only:
            return ""
        account = self.app.wallets.account
        if account is None:
            return NO_ACCOUNT
        return self.app.payments.find_hindrance(account) or self.app.payments.find_obstacle(account)

    def _explain_missing_library(self) -> str:
        if self._artifact is None or self._contract is not None:
            return ""
        return explain_missing(self._artifact, self._library.own, self._links)

    def _get_holders(self) -> Holders:
        return get_holders(self.app, self.app.world)

    def _parse(self, request: CallRequest) -> tuple[tuple[Any, ...], int]:
        """Return arguments and value. Raises ChainroomError naming the invalid one."""
        find = self._get_holders().find
        pairs = zip(request.function.inputs, request.texts, strict=True)
        arguments = tuple(_parse_argument(parameter, text, self.app.ledger, find) for parameter, text in pairs)
        return arguments, read_amount(request.value, self.app.ledger) if request.value.strip() else 0

    def act(self, way: str) -> None:
        """Call, dry-run or send the function with what is typed, or step through the call that would fail."""
        request = self.get_request()
        if way == "debug":
            from app.contracts.screens.debugger import DebuggerScreen

            self.app.push_screen(DebuggerScreen(None, 0, self._library, self._failed))
        elif request is not None:
            {"ask": self._ask, "try": self._try_out, "send": self._send}[way](request)

    # Asking ----------------------------------------------------------------------------------------------------------

    @work(exclusive=True, group="contracts-try")
    async def _ask(self, request: CallRequest) -> None:
        """Call a view function on the state at the cursor."""
        artifact = self._artifact
        contract = self._contract
        session = self.app.run_shown
        function = request.function
        if artifact is None or contract is None:
            return
        account = self.app.wallets.account
        sender = account.address if account is not None else None
        try:
            arguments, _ = self._parse(request)
            host, context = open_state(session.simulation, NodeId(0), session.cursor_us)
            ask = partial(read_function, host, context, contract, function, arguments, artifact.abi, sender)
            values = await run_in_turns(ask)
        except ChainroomError as error:
            self.answer(str(error), "bad")
            return
        height = get_canonical(session.simulation.world, session.cursor_us).height
        texts = self._describe_values(function, values) or ["nothing"]
        self.answer("\n".join([*texts, "", f"after block #{height}"]), "good")

    def _describe_values(self, function: Function, values: tuple[Any, ...]) -> list[str]:
        """Format a function's return values, with their names if there are several."""
        describe = self._get_holders().describe
        is_alone = len(values) == 1
        texts = [
            format_value(output.type, value, describe) for output, value in zip(function.outputs, values, strict=True)
        ]
        names = ["" if is_alone or not output.name else f"{output.name}  " for output in function.outputs]
        return [name + text for name, text in zip(names, texts, strict=True)]

    def get_hint(self, parameter: Parameter) -> str:
        """Return the placeholder for an argument, with the unit of coins and the chain's current time."""
        if is_amount(parameter) and self._artifact is not None and counts_coins(self._artifact.abi):
            return "write 5 CR, not 5"
        if not parameter.name.endswith("_s"):
            return super().get_hint(parameter)
        now_s = self.app.ledger.start_s + self.app.run_shown.cursor_us // SECOND
        return f"in seconds; it is now {now_s}" if MOMENT.search(parameter.name) else "in seconds"

    # Trying and sending ----------------------------------------------------------------------------------------------

    @work(exclusive=True, group="contracts-try")
    async def _try_out(self, request: CallRequest) -> None:
        focused = self.screen.focused
        has_succeeded = await self._try(request) is not None
        is_in_field = isinstance(focused, Input) and focused is self.screen.focused
        if is_in_field and (has_succeeded or self.app.wallets.account is None):
            self.query_one("#form-send").focus()  # for enter, and for the keys that the answer names

    @work(exclusive=True, group="contracts")
    async def _send(self, request: CallRequest) -> None:
        """Dry-run the call, then review, sign and send it. A call that would fail is not sent."""
        tried = await self._try(request, "Not sent, because it would fail")
        account = self.app.wallets.account
        if tried is None or account is None:
            return
        action, trial = tried
        note = f"gas limit {format_count(trial.gas_limit)}; unused gas is refunded"
        try:
            draft = self.app.payments.prepare(account, action, gas_limit=trial.gas_limit)
            if await review_and_send(self.app, draft, note):
                where = "in this run's list" if isinstance(action, Create) else "under Calls"
                self.answer(f"Sent. It appears {where} once it is in a block.", "good")
                own = next((artifact for artifact in self._library.own.values() if artifact is self._artifact), None)
                if isinstance(action, Create) and own is not None:
                    self.app.submit(PublishContract(self.app.payments.node, encode_json(own.to_json())))
        except ChainroomError as error:
            self.answer(str(error), "bad")

    async def _try(self, request: CallRequest, failed: str = "It would fail") -> tuple[Create | Call, DryRun] | None:
        """Show the result of a dry run, and return it if it succeeds. ``failed`` begins the message otherwise."""
        artifact = self._artifact
        contract = self._contract
        session = self.app.run_shown
        account = self.app.wallets.account
        if artifact is None:
            return None
        missing = self._explain_missing_library()
        if missing or account is None:
            self.answer(missing or NO_ACCOUNT, "bad")
            return None
        try:
            arguments, value = self._parse(request)
            action = (
                build_create(artifact.link(self._links), arguments, value)
                if contract is None
                else build_call(contract, request.function, arguments, value)
            )
            simulation = session.simulation
            node = self.app.payments.node
            at_us = session.cursor_us
            work = partial(try_action, simulation, node, at_us, account, action, artifact.abi, self._library)
            trial = await run_in_turns(work)
        except ChainroomError as error:
            self.answer(str(error), "bad")
            return None
        if trial.problem:
            past = "" if session.is_live else PAST
            lines = f"{failed}: {trial.problem}", trial.location, past or trial.advice
            self.answer("\n".join(filter(None, lines)), "bad")
            self._failed = trial.debugger
            self.query_one("#form-debug").display = trial.debugger is not None
            if LARGE_BLOCKS in trial.advice:
                self.offer_room()
            return None
        self._describe_success(trial, request, action, account, artifact.abi)
        return action, trial

    def offer_room(self) -> None:
        """Offer to open a run with larger blocks, and coins to deploy the contract."""
        account = self.app.wallets.account
        orders = () if account is None else (RequestCoins(0, account.address, FAUCET_AMOUNT),)
        coins = ", and the faucet sends you 100 coins there" if orders else ""
        go = Choice("go", f"open {LARGE_BLOCKS}", f"Its blocks have room{coins}.")
        source = Source("scenario", LARGE_BLOCKS, orders=orders, is_visit=True)
        self.app.push_screen(
            ChoiceDialog("The contract is too large for this run's blocks", [go]),
            lambda key: self.app.open_run(source) if key else None,
        )

    def _describe_success(
        self, trial: DryRun, request: CallRequest, action: Create | Call, account: WalletAccount, abi: Abi
    ) -> None:
        """Show the effects of a call, and whether the account can pay for it."""
        result = trial.result
        assert result is not None
        lines = [f"It would succeed with {format_count(result.gas_used)} gas (limit {format_count(trial.gas_limit)})."]
        lines += [" ".join(describe_log(log, abi, self._get_holders())) for log in result.logs[:MAX_EVENTS]]
        rows = self.app.contract_lookup.describe_call(action)
        lines += [f"{label.strip()} {text}" for label, text, is_converted in rows if is_converted]
        if isinstance(action, Call) and request.function.outputs and result.output:
            values = request.function.decode_output(result.output)
            lines.append(f"returns {', '.join(self._describe_values(request.function, values))}")
        payments = self.app.payments
        problem = "this account has no key here; select another in the wallet (3)"
        if account.authority is not None:
            draft = payments.prepare(account, action, gas_limit=trial.gas_limit)
            fee, highest = (
                format_coins(amount, self.app.ledger) for amount in (draft.choice.fee, draft.choice.max_fee)
            )
            lines.append(f"fee about {fee}, at most {highest}")
            lines.append(f"on Ethereum {format_ethereum_fee(result.gas_used)}")
            refusal = draft.problem
            problem = f"{refusal.message}. {get_advice(refusal.rule)}" if refusal else payments.find_hindrance(account)
        if problem:
            lines.append(f"It cannot be sent: {problem}")
        self.answer("\n".join(lines), "bad" if problem else "good")


def _parse_argument(parameter: Parameter, text: str, ledger: LedgerParameters, resolve: Resolve) -> Any:
    try:
        return parse_value(parameter.type, text, ledger, resolve)
    except InvalidInput as error:
        entity = f"{parameter.name}, {error.thing}" if parameter.name else error.thing
        raise InvalidInput(entity, error.value, error.allowed) from None
