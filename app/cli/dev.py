"""``chainroom dev``: the development chain, with Anvil's command line."""

import asyncio
from contextlib import ExitStack
from dataclasses import dataclass, replace
from ipaddress import ip_address
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import click

from app.cli.base import allow_closed_output, note, open_saves, print_text, saves_option, seed_option, show_progress
from app.cli.completion import offer
from app.cli.root import cli, version_option
from app.cli.scenario_options import scenario_options

if TYPE_CHECKING:
    from socket import socket

    from app.server.api import Server
    from app.server.rpc.caller import Service
    from app.server.rpc.chains import Startup
    from app.server.rpc.console import Console
    from chain.scenario import Scenario

PORT: Final = 8545
WEI_PER_FEE_STEP: Final = 10**6
"""Scenarios give the base fee in thousandths of a gwei."""
UNSUPPORTED: Final = {
    "chainroom does not fork other chains": (
        "-f --fork-url --rpc-url --fork-block-number --fork-chain-id --fork-header --fork-retry-backoff "
        "--fork-transaction-hash --compute-units-per-second --no-rate-limit --no-storage-caching --retries --timeout"
    ),
    "every run is saved, and 'dev last' continues it": (
        "--state --load-state --dump-state -s --state-interval --preserve-historical-states"
    ),
    "raise the limit with --gas-limit": "--disable-block-gas-limit",
    "supply a recovery phrase with --mnemonic": "--mnemonic-random --mnemonic-seed-unsafe",
    "only pages on localhost and browser extensions are allowed": "--allow-origin --no-cors",
    "the chain follows Ethereum's rules": "--optimism --celo -n --network",
}
"""Anvil's flags that people are likely to miss, by what to tell them. Click refuses all others by name, too."""


class _DevCommand(click.Command):
    """Explains why a flag of Anvil's is refused."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        try:
            return super().parse_args(ctx, args)
        except click.NoSuchOption as error:
            for reason, flags in UNSUPPORTED.items():
                if error.option_name in flags.split():
                    raise click.UsageError(f"{error.option_name} is not supported: {reason}", ctx) from None
            raise


@dataclass(frozen=True)
class DevFlags:
    """The flags that shape the chain. None stands for one that was not given."""

    accounts: int | None
    balance: int | None
    mnemonic: str | None
    derivation_path: str | None
    block_time: float | None
    no_mining: bool
    chain_id: int | None
    gas_limit: int | None
    base_fee: int | None
    gas_price: int | None
    code_size_limit: int | None
    disable_code_size_limit: bool
    hardfork: str | None
    timestamp: int | None
    auto_impersonate: bool

    def check(self, *, is_new: bool) -> None:
        """Refuse flags that could not take effect. Raises UsageError."""
        if self.no_mining and self.block_time is not None:
            raise click.UsageError("--no-mining and --block-time exclude each other")
        if self.disable_code_size_limit and self.code_size_limit is not None:
            raise click.UsageError("--disable-code-size-limit and --code-size-limit exclude each other")
        if is_new:
            return
        given = {name for name, value in vars(self).items() if value is not None and value is not False}
        fixed = {"balance", "chain_id", "gas_limit", "base_fee", "hardfork", "timestamp"}
        fixed |= {"code_size_limit", "disable_code_size_limit"}
        if refused := given & fixed:
            flag = min(refused).replace("_", "-")
            raise click.UsageError(f"--{flag} only applies to a new chain. A saved chain keeps its own settings")

    def build_startup(self) -> Startup:
        """Return how the node begins. Raises InvalidInput for a wrong phrase or path."""
        from app.server.rpc.chains import ACCOUNTS, PATH, PHRASE, Startup, list_accounts

        count = ACCOUNTS if self.accounts is None else self.accounts
        phrase = PHRASE if self.mnemonic is None else self.mnemonic
        return Startup(
            keys=list_accounts(phrase, count, self.derivation_path or PATH),
            automine=not self.no_mining and self.block_time is None,
            block_time_s=self.block_time or 0,
            base_fee=self.base_fee,
            gas_price=self.gas_price,
            impersonates_all=self.auto_impersonate,
        )

    def build_scenario(self, scenario: Scenario, startup: Startup) -> Scenario:
        """Return a scenario as a dev chain with these flags. Raises InvalidScenario."""
        from app.server.rpc.chains import COINS, build_dev_chain, fund_accounts
        from chain.ledger.parameters import UNLIMITED_CODE_BYTES
        from chain.scenario import apply_settings

        has_own_accounts = (self.accounts, self.balance, self.mnemonic, self.derivation_path) != (None,) * 4
        if has_own_accounts:
            scenario = fund_accounts(scenario, startup.keys, COINS if self.balance is None else self.balance)
        ledger = {
            "chain_id": self.chain_id,
            "gas_limit": self.gas_limit,
            "initial_base_fee_per_gas": None if self.base_fee is None else self.base_fee // WEI_PER_FEE_STEP,
            "max_code_bytes": UNLIMITED_CODE_BYTES if self.disable_code_size_limit else self.code_size_limit,
            "fork": "osaka" if self.hardfork == "latest" else self.hardfork,
            "start_s": self.timestamp,
        }
        settings = {f"ledger.{key}": value for key, value in ledger.items() if value is not None}
        return apply_settings(build_dev_chain(scenario), settings)


def _check_chain_id(_context: click.Context, _parameter: click.Parameter, chain_id: int | None) -> int | None:
    if chain_id == 1:
        raise click.BadParameter("1 is mainnet's ID, so what you sign here would be valid there, too")
    return chain_id


def _check_hosts(_context: click.Context, _parameter: click.Parameter, hosts: tuple[str, ...]) -> tuple[str, ...]:
    addresses = [address for host in hosts for address in host.replace("localhost", "127.0.0.1").split(",")]
    try:
        return tuple(dict.fromkeys(str(ip_address(address)) for address in addresses))
    except ValueError as error:
        raise click.BadParameter(str(error)) from None


def _list_names(hosts: tuple[str, ...]) -> list[str]:
    """Return the names by which clients reach the addresses that the node listens on. The banner shows the first."""
    from app.server.addresses import find_addresses

    names = list[str]()
    for host in hosts:
        if ip_address(host).is_unspecified:
            names += ["[::1]" if ":" in host else "127.0.0.1", *find_addresses(), "host.docker.internal"]
        names.append(f"[{host}]" if ":" in host else host)
    return names


def _print_banner(service: Service, flags: DevFlags, url: str) -> None:
    """Print the accounts, the chain's settings, and last the address, for which scripts wait."""
    from chain.wallet.address import encode_ethereum_address

    reader = service.read_chain(0)
    state = reader.ledger.state(reader.head.hash)
    is_public = flags.mnemonic is None
    print_text("Accounts (their keys are public, so never send them real funds)" if is_public else "Accounts")
    for number, (address, key) in enumerate(service.keys.items()):
        coins = state.get_account(address).balance // reader.parameters.coin
        line = f"({number}) {encode_ethereum_address(address)}  {coins:,} ETH"
        print_text(f"{line}  0x{key:064x}" if is_public else line)
    print_text("")
    print_text(f"Chain ID   {reader.parameters.chain_id}")
    print_text(f"Gas limit  {reader.max_gas:,}")
    print_text(f"Base fee   {reader.next_base_fee:,} wei")
    print_text(f"Mining     {service.describe_mining()}")
    print_text(
        f"Project    {service.console.project.describe() or 'none: no Foundry or Hardhat project in this folder'}"
    )
    print_text("")
    print_text(f"Listening on {url}; for another node's view of the chain, use {url}/rpc/NODE")


def _build_console(port: int) -> Console:
    """Return a console that knows the project in the current folder."""
    from app.base.storage.installation import name_command
    from app.server.rpc.console import Console
    from app.views.contracts.project import BuiltProject

    options = [] if port == PORT else ["--port", str(port)]
    return Console(print_text, BuiltProject(Path.cwd()), name_command("debug", "last", *options))


async def _serve(server: Server, service: Service, listeners: list[socket], flags: DevFlags, url: str) -> str:
    """Serve until a signal stops the server. Return why the run could not be saved, or an empty string."""
    from app.cli.serve import serve_until_signal

    await service.start()
    if service.is_loud:
        _print_banner(service, flags, url)
    return await serve_until_signal(server, service.host, listeners, on_stop=service.stop_interval_mining)


@cli.command("dev", cls=_DevCommand)
@click.argument("source", metavar="[SCENARIO|SAVE]", default="ethereum-dev", shell_complete=offer("scenario save"))
@click.option(
    "-p", "--port", type=click.IntRange(0, 65535), default=PORT, show_default=True, help="Port, or 0 for any free one."
)
@click.option(
    "--host",
    "hosts",
    multiple=True,
    default=["127.0.0.1"],
    callback=_check_hosts,
    metavar="ADDRESS",
    help="Address to listen on. Anyone who can connect controls the chain.  [default: 127.0.0.1]",
)
@click.option(
    "--allow-host", "names", multiple=True, metavar="NAME", help="Host name to accept in requests. May be repeated."
)
@click.option("-a", "--accounts", type=click.IntRange(1, 1000), metavar="N", help="Funded accounts.  [default: 10]")
@click.option(
    "--balance", type=click.IntRange(0, 10**18), metavar="ETH", help="Balance of each account.  [default: 10000]"
)
@click.option("-m", "--mnemonic", metavar="PHRASE", help="Recovery phrase of the accounts. It is not saved or printed.")
@click.option("--derivation-path", metavar="PATH", help="Prefix of each account's path.  [default: m/44'/60'/0'/0/]")
@click.option(
    "-b",
    "--block-time",
    "--blockTime",
    type=click.FloatRange(0.001, 10**6),
    metavar="SECONDS",
    help="Mine at this interval, instead of after each transaction.",
)
@click.option("--no-mining", "--no-mine", is_flag=True, help="Mine only on request, as with evm_mine.")
@click.option(
    "--chain-id",
    type=click.IntRange(1, 2**63 - 1),
    callback=_check_chain_id,
    metavar="ID",
    help="Chain ID.  [default: 31337]",
)
@click.option(
    "--gas-limit",
    type=click.IntRange(21_000, 10**12),
    metavar="GAS",
    help="Gas limit for blocks, transactions, calls and estimates.  [default: 30000000]",
)
@click.option(
    "--base-fee",
    "--block-base-fee-per-gas",
    type=click.IntRange(0, 10**18),
    metavar="WEI",
    help="Initial base fee. If 0, it stays 0.  [default: 1000000000]",
)
@click.option(
    "--gas-price",
    type=click.IntRange(0, 10**18),
    metavar="WEI",
    help="Price that the node suggests, unless the base fee is higher.  [default: the base fee plus 1 gwei]",
)
@click.option(
    "--code-size-limit",
    type=click.IntRange(1, 1 << 30),
    metavar="BYTES",
    help="Maximum contract size.  [default: 24576]",
)
@click.option("--disable-code-size-limit", is_flag=True, help="Allow contracts of any size.")
@click.option(
    "--hardfork",
    type=click.Choice(["prague", "osaka", "latest"], case_sensitive=False),
    help="Rules of the EVM.  [default: osaka]",
)
@click.option("--timestamp", type=click.IntRange(0, 10**11), metavar="UNIX", help="Time of the genesis block.")
@click.option("--auto-impersonate", "--auto-unlock", is_flag=True, help="Send from any account without its key.")
@click.option("--steps-tracing", "--tracing", is_flag=True, expose_value=False, help="Trace steps; this is always on.")
@click.option("-q", "--quiet", "--silent", "is_quiet", is_flag=True, help="Print only errors and notes.")
@click.option("--log", "has_log", is_flag=True, help="Log requests and errors to standard error as JSON lines.")
@version_option
@seed_option
@scenario_options
@saves_option
def dev(
    source: str,
    port: int,
    hosts: tuple[str, ...],
    names: tuple[str, ...],
    is_quiet: bool,
    has_log: bool,
    seed: int | None,
    settings: tuple[str, ...],
    **given: Any,
) -> None:
    """Run a development chain for Ethereum's tools, with Anvil's flags. Pass "last" to resume the previous chain."""
    from app.base.storage.save_names import LAST
    from app.cli.serve import write_log
    from app.cli.served_run import ServeRequest, open_served
    from app.cli.sources import is_scenario
    from app.server.api import LOOPBACK, Server, build_api, listen
    from app.server.authentication import open_authenticator
    from app.server.host import SessionHost
    from app.server.rpc.caller import Service

    flags = DevFlags(**given)
    is_last = source == LAST  # looking it up would take a killed chain's journal from open_served, which reports on it
    flags.check(is_new=not is_last and is_scenario(source))
    startup = flags.build_startup()
    if has_log:
        write_log()
    saves = open_saves()
    access = open_authenticator(note)
    with ExitStack() as stack:
        listeners = []
        for address in hosts:
            listeners.append(stack.enter_context(listen(address, port)))
            port = listeners[0].getsockname()[1]
        request = ServeRequest(source, seed, settings, is_class=False, is_new=False, class_id="", is_dev=True)
        with show_progress("opening the run", 100) as advance:
            session = open_served(request, saves, advance, lambda scenario: flags.build_scenario(scenario, startup))
            advance(100)
        host = SessionHost(session, saves)
        if startup.base_fee is None:  # as in Anvil, the first block has the fee of the genesis block
            startup = replace(startup, base_fee=host.world.ledger.genesis.header.base_fee_per_gas)
        service = Service(host, access, startup.keys, startup=startup, console=_build_console(port))
        service.is_loud = not is_quiet
        if (flags.no_mining or flags.block_time) and not service.is_by_hand:
            raise click.UsageError("--no-mining and --block-time need a scenario whose blocks are mined on request")
        if not all(ip_address(address).is_loopback for address in hosts):
            note(
                "Other machines can reach this chain. They can change it or sign with its accounts without an access "
                "token."
            )
        own_names = _list_names(hosts)
        api = build_api(host, access, {*LOOPBACK, *own_names, *map(str.lower, names)}, is_dev=True, service=service)
        server = Server(api, is_dev=True)
        with allow_closed_output():
            problem = asyncio.run(_serve(server, service, listeners, flags, f"http://{own_names[0]}:{port}"))
            _print_farewell(service, flags, problem)


def _print_farewell(service: Service, flags: DevFlags, problem: str) -> None:
    """Print how to continue. Raises ClickException if a problem has kept the run from being saved."""
    from app.base.storage.installation import name_command
    from app.base.storage.paths import get_saves
    from app.cli.protocol_files import name_file_option

    directory = service.host.saves.directory
    words = ["dev", "last"] if directory == get_saves(None) else ["dev", "last", "--saves", str(directory.absolute())]
    command = name_command(*words, *name_file_option(service.host.world.consensus.name))
    if (flags.accounts, flags.mnemonic, flags.derivation_path) != (None, None, None):
        command += ", with the same flags for the accounts"
    if problem:
        raise click.ClickException(f"{problem} Its journal has been kept. To continue it, run: {command}")
    if service.is_loud:
        print_text(f"The run is saved. To continue it, run: {command}")
