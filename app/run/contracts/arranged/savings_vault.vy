# pragma version ^0.4.0
"""
A bank whose savers can deposit, withdraw, and transfer their balance to each other.

Whether it is safe depends on which lines it has, and in which order. vault_auditor.vy tests it.
"""

balances: public(HashMap[address, uint256])


@external
@payable
def deposit():
    self.balances[msg.sender] += msg.value


@external
@nonreentrant  # optional: lock_withdraw
def withdraw():
    assert not msg.sender.is_contract  # optional: no_contracts
    owed: uint256 = self.balances[msg.sender]
    assert owed > 0, "no money here"
    raw_call(msg.sender, b"", value=owed)
    self.balances[msg.sender] = 0  # movable: zero, 3


@external
@nonreentrant  # optional: lock_transfer
def transfer(to: address, amount: uint256):
    assert to != msg.sender  # optional: not_self
    mine: uint256 = self.balances[msg.sender]
    self.balances[msg.sender] = mine - amount
    theirs: uint256 = self.balances[to]  # movable: theirs, 1
    self.balances[to] = theirs + amount
