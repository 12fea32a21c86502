# pragma version ^0.4.0
"""
A purse that pays its owner, who can hand it over or name an heir.

It is safe only if each function checks who is calling.
"""

owner: public(address)
heir: public(address)


@deploy
def __init__():
    self.owner = msg.sender


@external
def set_owner(who: address):
    assert msg.sender == self.owner  # optional: guard_owner
    self.owner = who


@external
def name_heir(who: address):
    assert msg.sender == self.owner  # optional: guard_heir
    self.heir = who


@external
def take_over():
    assert msg.sender == self.heir  # optional: guard_take_over
    self.owner = msg.sender


@external
def pay_out():
    assert msg.sender == self.owner
    send(msg.sender, self.balance)
