count: public(uint256)
sums: HashMap[address, uint256]


@internal
def _add(amount: uint256):
    assert amount != 13, "unlucky"
    self.count += 1
    self.sums[msg.sender] += amount
