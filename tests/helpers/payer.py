"""A small run with one funded account, whose transactions a test signs by hand."""

from copy import copy

from app.run.blocks.heads import get_node_head
from app.run.faults.liveness import get_interval_us
from app.run.payments.tokens import encode_call
from app.run.payments.transaction_view import TransactionViews
from app.run.saves.starting import read_shipped_scenario
from chain.ledger.actions import Call, Create, Transfer
from chain.ledger.fees import compute_intrinsic_gas
from chain.ledger.signing import sign_transaction
from chain.ledger.transaction import Transaction, encode_transaction
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.signer import Signer
from chain.units import COIN, SECOND, Address, TimeUs

PAYEE = Address(bytes(range(20)))
REVERTS = bytes.fromhex("5f5ffd")
PAYS_HALF_BACK = bytes.fromhex("5f5f5f5f60023404335af100")
"""Runtime code: ``call(gas, caller, callvalue / 2)``."""


def build_initcode(runtime):
    """Return the code that deploys up to 32 bytes."""
    size = len(runtime)
    return bytes([0x5F + size]) + runtime + bytes([0x5F, 0x52, 0x60, size, 0x60, 32 - size, 0xF3])


class Payer:
    """Has 100 coins, and sends through node 0 of twelve."""

    def __init__(self, protocol="proof-of-work", *settings):
        small = ["consensus.interval=2s", "traffic.rate_per_s=0", "network.topology=complete"]
        if protocol == "proof-of-stake":
            small.append("consensus.slots_per_epoch=4")
        if protocol == "delegated-proof-of-stake":
            small.append("consensus.repetitions=1")
        scenario = apply_settings(read_shipped_scenario("sandbox"), [f"consensus.protocol={protocol}"])
        self.simulation = build(apply_settings(scenario, [*small, *settings]), 7)
        self.world = self.simulation.world
        self.signer = Signer(bytes(32))
        self.address = self.signer.address
        self.nonce = 0
        self.run(5)
        self.simulation.submit(c.RequestCoins(0, self.address, 100 * COIN))
        self.run_until(self.get_balance)

    def copy(self):
        twin = copy(self)
        twin.simulation = self.simulation.copy()
        twin.world = twin.simulation.world
        return twin

    def get_balance(self):
        head = get_node_head(self.world, 0, self.simulation.now_us)
        return self.world.ledger.state(head.hash).get_account(self.address).balance

    def run(self, seconds):
        self.simulation.run_until(TimeUs(self.simulation.now_us + int(seconds * SECOND)))

    def run_until(self, is_reached, seconds=300):
        for _ in range(seconds):
            if is_reached():
                return
            if get_interval_us(self.world) is None:
                self.simulation.submit(c.MineBlock(0))
            self.run(1)
        raise AssertionError(f"not within {seconds} s")

    def send(self, action=None, *, coins=5, nonce=None, tip=60, fee_cap=None, gas=None):
        """Submit an action, by default a payment of 5 coins, and return its hash."""
        action = action or Transfer(PAYEE, coins * COIN)
        base_fee = self.world.ledger.next_base_fee(self.world.view(0).get_head().hash)
        transaction = Transaction(
            chain_id=self.world.setup.ledger.chain_id,
            authority=self.signer.public_key,
            nonce=self.nonce if nonce is None else nonce,
            gas_limit=gas or compute_intrinsic_gas(action),
            max_fee_per_gas=fee_cap or 2 * base_fee + tip,
            max_tip_per_gas=tip,
            action=action,
        )
        self.nonce += nonce is None
        signed = sign_transaction(transaction, self.signer.get_key().reveal())
        self.simulation.submit(c.SubmitTransaction(0, encode_transaction(signed)))
        return signed.id

    def view(self, transaction, node=None):
        return TransactionViews(self.world, self.simulation.now_us, node).find(transaction)

    def include(self, transaction):
        """Run until node 0 has a transaction in a block, and return its view."""
        self.run_until(lambda: self.view(transaction, 0).block and self.view(transaction).block)
        return self.view(transaction)

    def call(self, runtime, coins=10):
        """Deploy a few bytes of code, and return the hash of a call that sends coins to them."""
        contract = self.include(self.send(Create(0, build_initcode(runtime)), gas=100_000)).receipt.created
        return self.send(Call(contract, coins * COIN), gas=100_000)

    def crowd(self, count, tip=500):
        """Let a rich stranger fill the mempools with better offers."""
        stranger = Signer(bytes([1]) * 32)
        self.simulation.submit(c.RequestCoins(0, stranger.address, 100 * COIN))
        self.run_until(lambda: self.world.view(0).get_account_state().get_account(stranger.address).balance)
        for nonce in range(count):
            signed = stranger.sign(self.world.setup.ledger.chain_id, nonce, Transfer(PAYEE, 1), 10_000, tip)
            self.simulation.submit(c.SubmitTransaction(0, encode_transaction(signed)))

    def stop(self, count):
        """Switch off the last nodes."""
        for node in range(12 - count, 12):
            self.simulation.submit(c.StopNode(node))

    def start(self, count):
        for node in range(12 - count, 12):
            self.simulation.submit(c.StartNode(node))


def deploy(payer, action):
    return payer.include(payer.send(action, gas=1_200_000)).receipt.created


def call(payer, token, *call):
    return payer.send(Call(token, 0, encode_call(*call)), gas=150_000)
