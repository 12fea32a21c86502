"""The selected contract's form: call view functions, dry-run transactions, and send them through the wallet.

View functions are free and run on the state at the cursor. Transactions are first tried on the state of the wallet's
node; one that would fail is explained and not sent. Contract code can run long, so it takes turns with the interface.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import starmap
from typing import Any

from textual import work
from textual.widgets import Input

from app.base.commands import name_keys
from app.base.formatting import format_coins, format_count, format_ethereum_fee
from app.base.models import Choice, Tone
from app.base.storage.accounts import WalletAccount
from app.base.storage.file_names import has_suffix
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.advice import get_advice
from app.run.blocks.heads import get_canonical
from app.run.contracts.call_units import EXAMPLES, CallUnits, get_typed_warnings
from app.run.contracts.calls import (
    DryRun,
    build_call,
    build_create,
    build_query,
    list_emitters,
    list_functions,
    open_later,
    read_result,
    trace_unsent,
    try_action,
)
from app.run.contracts.contracts import NO_ABI, ContractLibrary, Deployed, describe_log
from app.run.contracts.debugger import Debugger
from app.run.contracts.deployment_size import Misfit, find_misfit
from app.run.contracts.failures import LARGE_BLOCKS
from app.run.contracts.notation import (
    adapt_holders,
    counts_coins,
    find_amount_writer,
    is_amount,
    is_in_ether,
    is_token,
    returns_amount,
    write_tokens,
)
from app.run.contracts.publishing import build_publication
from app.run.contracts.quantities import Counted, Quantity, find_counted
from app.run.contracts.times import describe_later, find_time_hint, parse_later, read_timestamp
from app.run.contracts.token_amounts import read_token_amount
from app.run.contracts.values import (
    NUMBER_EXAMPLES,
    get_placeholder,
    is_unit,
    join_fields,
    parse_payment,
    parse_value,
    write_value,
)
from app.run.engine_thread import run_in_turns
from app.run.payments.payment import FAUCET_AMOUNT
from app.run.payments.tokens import Token, get_token, list_tokens
from app.run.saves.starting import Source, read_shipped_scenario
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.views.contracts.addresses import build_address_dialog, enter_address
from app.terminal.views.contracts.form import CallRequest, ContractForm, list_fields, takes_address
from app.terminal.views.contracts.sender import choose_sender
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.pay import review_and_send
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.run_memory import OfRun
from app.views.contracts.console_log import list_logs, read_log
from app.views.contracts.ether import WORKSHOP, explain_ether
from app.views.contracts.linking import explain_missing, list_products
from chain.contracts.abi import Function, Parameter
from chain.contracts.abi_types import Elementary
from chain.contracts.artifact import Artifact
from chain.contracts.evm.message import Log
from chain.errors import ChainroomError, InvalidInput, describe_error
from chain.ledger.actions import Call, Create
from chain.simulation.commands import RequestCoins
from chain.units import COIN_DECIMALS, SECOND, Address, NodeId

NO_ACCOUNT = (
    "A call needs an account that can sign it and pay for it. Add an account under “from”, or leave the form and "
    f"press {name_keys('go.wallet', 'wallet.faucet')}."
)
ABSENT = "This contract isn't on the chain at this moment."
ONLY_TRY = "Not sent: only “Try” can run a call at a later time. Clear “when” to send the call now."
GAS_NOTE = "The gas beside the fee is a limit; unused gas is refunded."
MAX_EVENTS: int = 8
"""Maximum number of events to list for a dry run."""
MAX_PRINTED: int = 100


class ContractDesk(ContractForm):
    """The functions of the selected contract: fill one in, try it, then send it."""

    app: WalletProgram
    _tried: OfRun[Debugger | None] = None
    _is_absent: OfRun[bool] = False
    """Whether the contract has left the chain, by a reorganisation or because the user has gone back in time."""

    def __init__(self, library: ContractLibrary, **options: Any) -> None:
        super().__init__(**options)
        self._library = library
        self._artifact: Artifact | None = None
        self._contract: Address | None = None
        """The deployed contract; None for a library contract."""
        self._code = b""
        """The deployed code, or the initcode of a library contract."""
        self._links: Mapping[str, Address] = {}
        """The addresses of the external libraries that the contract needs, as far as they are deployed."""
        self.misfit: Misfit | None = None
        """Why the library contract doesn't fit into this run's blocks."""
        self._tried_when = ""
        """When the latest dry run ran, if that was later than now."""
        self.ether_warning = ""
        """Why the source's amounts in ether don't suit this run."""

    def show_contract(self, chosen: Deployed | None, artifact: Artifact | None, links: Mapping[str, Address]) -> None:
        """Show the functions of a deployed contract, or the constructor of a library contract."""
        self._is_absent = False
        self._artifact = artifact
        self._links = links
        self._contract = chosen.address if chosen is not None else None
        functions: tuple[Function, ...]
        if artifact is None:
            functions = ()
        elif chosen:
            functions = list_functions(artifact)
            self._code = chosen.code
        else:
            functions = (artifact.abi.constructor,)
            self._code = artifact.bytecode
        self.show(functions, self._contract)
        solidity = artifact.source if artifact is not None and has_suffix(artifact.path, ".sol") else ""
        self.ether_warning = explain_ether(solidity, self.app.ledger)
        self.misfit = None
        if artifact is not None and chosen is None:
            self.misfit = find_misfit(artifact.bytecode, artifact.runtime, self.app.ledger.gas_limit)
        self._show_account()

    def show_absence(self, contract: Address) -> None:
        """Keep the form of a contract that has left the chain as it is, since the contract may return."""
        self._is_absent = True
        if contract != self._contract:
            self.show(())
        self.show_hindrance()

    def _show_account(self) -> None:
        account = self.app.wallets.account
        self.show_sender("no account" if account is None else account.label)
        self.show_hindrance()

    @work(exclusive=True, group="contracts-sender")
    async def _choose_sender(self) -> None:
        problem = ""
        try:
            await choose_sender(self.app, self._get_holders())
        except ChainroomError as error:
            problem = describe_error(error)
        self._show_account()
        self.answer(problem, "bad")

    def find_hindrance(self) -> str:
        """Return why no transaction can be sent from this form, whatever is typed. Asking is always possible."""
        if self._is_absent:
            return f"{ABSENT} Your input is kept in case it returns."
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
        payments = self.app.payments
        return payments.find_hindrance(account) or payments.find_sender_refusal(account) or self.ether_warning

    def _explain_missing_library(self) -> str:
        if self._artifact is None or self._contract is not None:
            return ""
        return explain_missing(self._artifact, self._library.own, self._links)

    def _get_holders(self) -> Holders:
        return adapt_holders(get_holders(self.app, self.app.world), self._artifact)

    @property
    def _now_s(self) -> int:
        """The timestamp that a contract would read at the cursor."""
        return self.app.ledger.start_s + self.app.run_shown.cursor_us // SECOND

    def _parse(self, request: CallRequest) -> tuple[tuple[Any, ...], int]:
        """Return arguments and value. Raises ChainroomError naming the invalid one."""
        pairs = list(zip(list_fields(request.function), request.texts, strict=True))
        counted = find_counted(self._code, request.function)
        values = iter(self._parse_counted(counted, pairs) if counted else starmap(self._parse_field, pairs))
        arguments = tuple(join_fields(parameter.type, values) for parameter in request.function.inputs)
        return arguments, parse_payment(request.value, self.app.ledger)

    def _parse_counted(self, counted: Counted, pairs: Sequence[tuple[Parameter, str]]) -> list[Any]:
        """Parse fields whose quantities are known. The addresses say which of several tokens a symbol means."""
        addresses: list[Any] = [None] * len(pairs)
        for position, pair in enumerate(pairs):
            with suppress(ChainroomError):  # it is reported below, in the order of the fields
                addresses[position] = None if counted.get_argument(position) else self._parse_field(*pair)
        units = CallUnits(counted, self._contract, addresses, self.app.world, self.app.run_shown.cursor_us)
        values = []
        for position, (field, text) in enumerate(pairs):
            quantity = counted.get_argument(position)
            if quantity is None:
                values.append(self._parse_field(field, text))
            else:
                values.append(self._parse_quantity(field, text, quantity, units.find_token(quantity)))
        return values

    def _parse_quantity(self, field: Parameter, text: str, quantity: Quantity, token: Token | None) -> Any:
        try:
            return self._parse_field(field, text, token)
        except InvalidInput:
            if (number := quantity.read(text)) is not None:
                return number
            example = f"5 {token.unit}" if token else EXAMPLES[quantity.measure]
            raise ChainroomError(f"Check “{field.name}”. It counts {quantity.meaning}. Example: {example}.") from None

    def _open_units(self, function: Function, arguments: Sequence[Any]) -> CallUnits | None:
        counted = find_counted(self._code, function)
        if counted is None:
            return None
        return CallUnits(counted, self._contract, arguments, self.app.world, self.app.run_shown.cursor_us)

    def _list_warnings(self, request: CallRequest, arguments: Sequence[Any]) -> list[str]:
        """Return where a typed unit contradicts what an argument counts."""
        units = self._open_units(request.function, arguments)
        return units.list_warnings(request.texts) if units else []

    def find_quantity(self, function: Function, position: int) -> Quantity | None:
        counted = find_counted(self._code, function)
        return counted.get_argument(position) if counted else None

    def _parse_field(self, field: Parameter, text: str, token: Token | None = None) -> Any:
        timestamp = read_timestamp(text, self._now_s) if _is_number(field) else None
        try:
            typed = text if timestamp is None else str(timestamp)
            resolve = get_holders(self.app, self.app.world).find_argument
            examples = self._get_token_examples(field) or NUMBER_EXAMPLES
            return parse_value(field.type, typed, self.app.ledger, resolve, examples)
        except InvalidInput as error:
            if _is_number(field) and (amount := self._read_tokens(field, text, token)) is not None:
                return amount
            entity = f"{field.name}, {error.thing}" if field.name else error.thing
            sentence = f"Check “{field.name}”. {describe_error(error)}" if field.name else describe_error(error)
            sentence += " Press ↓ in the field for a list of names." if takes_address(field.type) else ""
            raise InvalidInput(entity, error.value, error.allowed, sentence=sentence) from None

    def _read_tokens(self, field: Parameter, text: str, counted: Token | None) -> int | None:
        """Return the units in an amount of a token, such as ``2.5 PZZ``. Raises ChainroomError."""
        own = self._get_own_token()
        is_own_amount = own is not None and is_amount(field)  # as in ``approve``, where another symbol is a mistake
        others = () if is_own_amount else list_tokens(self.app.world, self.app.run_shown.cursor_us)
        return read_token_amount(text, counted or own, others)

    def _get_own_token(self) -> Token | None:
        """Return the called contract as a token, if it is one."""
        at_us = self.app.run_shown.cursor_us
        return None if self._contract is None else get_token(self.app.world, self._contract, at_us)

    def _get_own_symbol(self) -> str:
        """Return the called token's symbol, if an amount can be typed with it."""
        token = self._get_own_token()
        is_usable = token and token.decimal_count and token.symbol.isalpha() and not is_unit(token.symbol)
        return token.symbol if token and is_usable else ""

    def _get_token_examples(self, field: Parameter) -> str:
        """Return numbers to suggest in a token's form, where coins would mislead. Empty for other contracts."""
        if self._artifact is None or not is_token(self._artifact.abi):
            return ""
        symbol = self._get_own_symbol() if _is_number(field) else ""
        return f"5 {symbol}, or 1000 in its smallest units" if symbol else "1000 or 5e18"

    def pick_address(self, field: Input, *, is_list: bool) -> None:
        def take(key: str | None) -> None:
            if key is not None:
                holders = get_holders(self.app, self.app.world)  # names may have changed meanwhile
                field.value = enter_address(field.value, Address(bytes.fromhex(key)), holders, is_list=is_list)
                field.focus()

        self.app.push_screen(build_address_dialog(get_holders(self.app, self.app.world)), take)

    def _report(
        self, lines: Iterable[str], tone: Tone, tried: Debugger | None, later_s: int, warnings: Sequence[str]
    ) -> None:
        """Show the time and the outcome of a call with what it printed, and offer to step through it."""
        self._tried_when = describe_later(tried.trace.context, later_s) if tried and later_s else ""
        when = [self._tried_when] if self._tried_when else []
        outcome, *details = lines
        logs = list_logs(tried.trace) if tried else []
        describe = self._get_holders().describe
        printed = [f"console: {clean(read_log(call.data, describe), 300)}" for call in logs[:MAX_PRINTED]]
        if tried and logs and (len(logs) > MAX_PRINTED or tried.trace.truncated):
            printed.append("The rest of the console output is not shown.")
        self.answer("\n".join([*when, outcome, *printed, *details]), tone, warnings)
        self._tried = tried
        self.query_one("#form-debug").display = tried is not None

    def act(self, way: str) -> None:
        """Call, dry-run or send the function with what is typed, or step through the latest of these."""
        request = self.get_request()
        if way == "debug":
            from app.terminal.views.contracts.debugger import DebuggerScreen

            self.app.push_screen(DebuggerScreen(None, 0, self._library, self._tried, self._tried_when))
        elif way == "from":
            self._choose_sender()
        elif self._is_absent:
            self.answer(f"Not called. {ABSENT}", "bad")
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
        tried = None
        later_s = 0
        warnings = []
        try:
            later_s = parse_later(request.when, self._now_s)
            arguments, _ = self._parse(request)
            warnings = self._list_warnings(request, arguments)
            host, context = open_later(session.simulation, NodeId(0), session.cursor_us, later_s)
            query = build_query(contract, function, arguments, sender)
            tried = await run_in_turns(partial(trace_unsent, host, context, query, self._library))
            values = read_result(tried.trace.result, function, artifact.abi, self._get_holders())
        except ChainroomError as error:
            self._report([describe_error(error)], "bad", tried, later_s, warnings)
            return
        height = get_canonical(session.simulation.world, session.cursor_us).height
        texts = self._describe_values(function, values) or ["nothing"]
        texts += self._describe_units(function, arguments, values)
        state = f"using the state at block #{height}" if later_s else f"after block #{height}"
        self._report(["\n".join(texts), "", state], "good", tried, later_s, warnings)

    def _describe_values(self, function: Function, values: tuple[Any, ...]) -> list[str]:
        """Format a function's return values, with their names if there are several."""
        holders = self._get_holders()
        is_alone = len(values) == 1
        texts = [
            write_value(output.type, value, holders) for output, value in zip(function.outputs, values, strict=True)
        ]
        names = ["" if is_alone or not output.name else f"{output.name}  " for output in function.outputs]
        return [name + text for name, text in zip(names, texts, strict=True)]

    def _describe_units(self, function: Function, arguments: Sequence[Any], values: tuple[Any, ...]) -> list[str]:
        """Return a line with the units of the returned numbers, if they are known."""
        token = self._get_own_token()
        if token is not None and token.decimals and returns_amount(function):
            return [f"= {write_tokens(token, values[0])}"]
        units = self._open_units(function, arguments)
        return [f"= {units.write_results(values)}"] if units and units.counted.numbers.results else []

    def get_value_hint(self) -> str:
        return "0, or 1 ether, 5 gwei" if is_in_ether(self.app.ledger) else "0"

    def get_hint(self, parameter: Parameter) -> str:
        """Return the placeholder for an argument, with the unit of coins and the chain's current time."""
        in_ether = is_in_ether(self.app.ledger)
        if is_amount(parameter) and self._artifact is not None and counts_coins(self._artifact.abi):
            return "write 5 ether, not 5" if in_ether else "write 5 CR, not 5"
        if is_amount(parameter) and (symbol := self._get_own_symbol()):
            return f"write 5 {symbol}, not 5"
        time_hint = find_time_hint(parameter.name, self._now_s) if _is_number(parameter) else ""
        if not time_hint and in_ether and str(parameter.type) == "uint256":
            return "1000, 1.5 ether or 7 days"
        if not time_hint and (examples := self._get_token_examples(parameter)):
            return get_placeholder(parameter.type, parameter.name, examples)
        return time_hint or super().get_hint(parameter)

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
        tried = await self._try(request, is_sent=True)
        account = self.app.wallets.account
        if tried is None or account is None:
            return
        action, trial, warnings = tried
        typed_warnings = get_typed_warnings(self.app.world)
        typed_warnings[action] = warnings
        try:
            draft = self.app.payments.prepare(account, action, gas_limit=trial.gas_limit)
            if await review_and_send(self.app, draft, GAS_NOTE):
                # The answer stays after the block, so it must be true before and after it.
                where = "Contracts appear in this run's list" if isinstance(action, Create) else "Calls are listed"
                self.answer(f"Sent. {where} once they are in a block.", "good")
                own = next((artifact for artifact in self._library.own.values() if artifact is self._artifact), None)
                if isinstance(action, Create) and own is not None:
                    for artifact in (own, *list_products(own, self._library.own.values())):
                        self.app.submit(build_publication(self.app.payments.node, artifact))
        except ChainroomError as error:
            self.answer(describe_error(error), "bad")
        finally:
            typed_warnings.pop(action, None)

    async def _try(
        self, request: CallRequest, *, is_sent: bool = False
    ) -> tuple[Create | Call, DryRun, list[str]] | None:
        """Show the result of a dry run, and return it with its warnings if the call would succeed now."""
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
            later_s = parse_later(request.when, self._now_s)
            if later_s and is_sent:
                raise ChainroomError(ONLY_TRY)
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
            trial = await run_in_turns(partial(work, later_s=later_s, holders=self._get_holders()))
        except ChainroomError as error:
            self.answer(describe_error(error), "bad")
            return None
        warnings = self._list_warnings(request, arguments)
        if trial.problem:
            failed = "Not sent, because it would fail" if is_sent else "It would fail"
            outcome = f"{failed}: {trial.problem}\n{trial.location}".strip()
            advice = self._find_advice(trial, request, account) or trial.advice
            self._report(filter(None, (outcome, trial.shortfall, advice)), "bad", trial.debugger, later_s, warnings)
            if trial.shortfall and not warnings:  # a wrong unit may be the cause, and its warning comes first
                self.scroll_to_advice()
            if LARGE_BLOCKS in trial.advice:
                self.offer_room()
            return None
        lines = self._describe_effects(trial, request, action, arguments)
        if later_s:
            self._report([*lines, "The chain's own clock has not changed."], "good", trial.debugger, later_s, warnings)
            return None
        fees, problem = self._describe_fees(trial, action, account)
        refusal = [f"It cannot be sent: {problem}"] if problem else []
        self._report([*lines, *fees, *refusal], "bad" if problem else "good", trial.debugger, later_s, warnings)
        return action, trial, warnings

    def _find_advice(self, trial: DryRun, request: CallRequest, account: WalletAccount) -> str:
        """Return what may explain a failure other than the call's arguments."""
        if not_live := self.app.run_shown.explain_not_live():
            return not_live
        if not self.ether_warning and (units := explain_ether(request.value, self.app.ledger)):
            return units
        if trial.result is None and request.value:
            return self.app.payments.find_sender_refusal(account)
        return ""

    def offer_room(self, on_accept: Callable[[], object] = lambda: None) -> None:
        """Offer to open a run with larger blocks, and coins to deploy the contract."""
        title = "The contract is too large for this run's blocks"
        self._offer_run(LARGE_BLOCKS, title, "Its blocks are larger", on_accept=on_accept)

    def offer_ether(self) -> None:
        """Offer to open a run whose coin is one ether."""
        stay = Choice("stay", "stay here", "Anything priced in ether will be unaffordable.")
        self._offer_run(WORKSHOP, "In this run, 1 ether is a billion coins", "A coin is 1 ether", stay)

    def _offer_run(
        self, scenario: str, title: str, merit: str, *others: Choice, on_accept: Callable[[], object] = lambda: None
    ) -> None:
        coins = "" if self.app.wallets.account is None else ", and the faucet will send you 100 coins"
        dialog = ChoiceDialog(title, [Choice("go", f"open {scenario}", f"{merit}{coins}."), *others])

        def take(key: str | None) -> None:
            if key == "go":
                on_accept()
                self.visit(scenario)

        self.app.push_screen(dialog, take)

    def visit(self, scenario: str) -> None:
        """Open a new run, with coins for the selected account."""
        account = self.app.wallets.account
        amount = FAUCET_AMOUNT * read_shipped_scenario(scenario).ledger.gwei
        orders = () if account is None else (RequestCoins(0, account.address, amount),)
        self.app.open_run(Source("scenario", scenario, orders=orders, is_visit=True))

    def _describe_effects(
        self, trial: DryRun, request: CallRequest, action: Create | Call, arguments: Sequence[Any]
    ) -> list[str]:
        """Return the gas, events, amounts and return values of a call that succeeds."""
        result = trial.result
        assert result is not None
        lines = [f"It would succeed with {format_count(result.gas_used)} gas (limit {format_count(trial.gas_limit)})."]
        lines += [self._describe_event(log, trial, action) for log in result.logs[:MAX_EVENTS]]
        rows = self.app.contract_lookup.describe_call(action)
        lines += [f"{label.strip()} {text}" for label, text, is_converted in rows if is_converted]
        if isinstance(action, Call) and request.function.outputs and result.output:
            values = request.function.decode_output(result.output)
            lines.append(f"returns {', '.join(self._describe_values(request.function, values))}")
            lines += self._describe_units(request.function, arguments, values)
        return lines

    def _describe_event(self, log: Log, trial: DryRun, action: Create | Call) -> str:
        """Decode an event with the interface of the contract that has emitted it, and name any other than this one."""
        assert trial.result is not None
        assert trial.debugger is not None
        is_own = log.address == (action.recipient or trial.result.created)
        artifacts = [self._artifact] if is_own else []
        artifacts += list_emitters(trial.debugger, log.address)
        artifact = next((known for known in artifacts if known and known.abi.decode_log(log)), None)
        holders = adapt_holders(get_holders(self.app, self.app.world), artifact, self._artifact)
        token = get_token(self.app.world, log.address, self.app.run_shown.cursor_us)
        write_amount = find_amount_writer(token, artifact, holders)
        text = " ".join(describe_log(log, artifact.abi if artifact else NO_ABI, holders, write_amount))
        return text if is_own else f"{holders.describe(log.address)}: {text}"

    def _describe_fees(self, trial: DryRun, action: Create | Call, account: WalletAccount) -> tuple[list[str], str]:
        """Return what a call that succeeds costs, and why the account can't send it, if it can't."""
        assert trial.result is not None
        if account.authority is None:
            return [], "this account's key isn't available; choose another under “from”"
        payments = self.app.payments
        draft = payments.prepare(account, action, gas_limit=trial.gas_limit)
        choice = draft.choice.after_trial(trial.result.gas_used, account.authority)
        fee, highest = (format_coins(amount, self.app.ledger, COIN_DECIMALS) for amount in (choice.fee, choice.max_fee))
        lines = [f"fee about {fee}, at most {highest}", f"on Ethereum {format_ethereum_fee(trial.result.gas_used)}"]
        if draft.problem is None:
            return lines, payments.find_hindrance(account)
        refusal = payments.find_sender_refusal(account)
        return lines, refusal or f"{draft.problem.message}. {get_advice(draft.problem.rule)}"


def _is_number(field: Parameter) -> bool:
    """Return whether a field takes a whole number that is wide enough for a time."""
    kind = field.type
    return isinstance(kind, Elementary) and kind.kind in ("uint", "int") and kind.size > 16
