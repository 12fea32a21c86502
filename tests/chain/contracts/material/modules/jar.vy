import tally

initializes: tally

last: uint256
previous: uint256


@external
def put(amount: uint256):
    self.previous = self.last
    tally._add(amount)
    self.last = amount
