# pragma version ^0.4.0
"""
naive_vault.vy, with the balance set to zero before it is read.

Every withdrawal finds a balance of zero, and reverts. No thief gets anything out of this bank, and no saver either.
"""

event Deposited:
    who: indexed(address)
    amount: uint256

event Withdrawn:
    who: indexed(address)
    amount: uint256

balances: public(HashMap[address, uint256])


@external
@payable
def deposit():
    """Deposit coins."""
    self.balances[msg.sender] += msg.value
    log Deposited(who=msg.sender, amount=msg.value)


@external
def withdraw():
    """Withdraw your whole balance."""
    self.balances[msg.sender] = 0
    amount: uint256 = self.balances[msg.sender]
    assert amount > 0, "no money here"
    raw_call(msg.sender, b"", value=amount)
    log Withdrawn(who=msg.sender, amount=amount)
