// SPDX-License-Identifier: MIT
pragma solidity ^0.8.20;

import "./Owned.sol";

library Tally {
    struct Counter {
        uint128 count;
        uint128 sum;
    }

    function add(Counter storage counter, uint256 amount) internal {
        counter.count += 1;
        counter.sum += uint128(amount);
    }
}

library Fee {
    function compute(uint256 amount) external pure returns (uint256) {
        require(amount != 13, "unlucky");
        return amount / 100;
    }
}

/// Die Bücher der Bank: 帳簿. A comment may say function fake() {
abstract contract Books is Owned {
    error TooPoor(uint256 has);

    mapping(address => uint256) public balances;
    uint256 public total;

    function _credit(address who, uint256 amount) internal virtual {
        /* größer → */ balances[who] += amount;
        total += amount;
    }

    function _debit(address who, uint256 amount) internal {
        if (balances[who] < amount) {
            revert TooPoor(balances[who]);
        }
        balances[who] -= amount;
        total -= amount;
    }
}
