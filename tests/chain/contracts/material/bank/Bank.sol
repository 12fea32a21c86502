// SPDX-License-Identifier: MIT
pragma solidity ^0.8.20;

import "./Books.sol";

contract Bank is Books {
    using Tally for Tally.Counter;

    uint256 private immutable limit;
    Tally.Counter private deposits;
    uint256[] private history;
    string private note;

    constructor(uint256 most) {
        limit = most;
        _setOwner(msg.sender);
    }

    function deposit(uint256 amount) external guarded {
        require(amount <= limit);
        uint256 fee = Fee.compute(amount);
        _credit(msg.sender, amount - fee);
        deposits.add(amount);
    }

    function pay(address to, uint256 amount) external guarded {
        _debit(msg.sender, amount);
        _credit(to, amount);
    }

    function annotate(string calldata text) external {
        note = text;
        delete deposits;
        history.pop();
    }

    function countDown(uint256 rounds) public {
        if (rounds > 0) {
            countDown(rounds - 1);
            total++;
        }
    }

    function _credit(address who, uint256 amount) internal override {
        super._credit(who, amount);
        history.push(amount);
    }
}

contract Proxy {
    address private immutable target;

    constructor(address implementation) {
        target = implementation;
    }

    fallback() external {
        address implementation = target;
        assembly {
            calldatacopy(0, 0, calldatasize())
            let ok := delegatecall(gas(), implementation, 0, calldatasize(), 0, 0)
            returndatacopy(0, 0, returndatasize())
            if iszero(ok) {
                revert(0, returndatasize())
            }
            return(0, returndatasize())
        }
    }
}
