// SPDX-License-Identifier: MIT
pragma solidity 0.8.19;

import "hardhat/console.sol";

contract Ticket {
    uint256 public number = 7;
}

contract Pawnshop {
    enum State { Open, Repaid }
    struct Terms { uint256 amount; State state; }
    event Offered(State state);

    mapping(address => Terms) public offers;
    uint256 public owed;

    function deposit(uint256 rate) external payable {
        console.log("%s sends", msg.sender, msg.value);
        require(msg.value >= 0.01 ether, "the shop accepts no deposit of less than a hundredth of an ether");
        uint256 interest = msg.value * rate / 100;
        uint256 owed = msg.value + interest;
        offers[msg.sender].amount = owed;
    }

    function offer(Terms calldata terms) external returns (Terms memory) {
        offers[msg.sender] = terms;
        emit Offered(terms.state);
        new Ticket();
        return terms;
    }

    function double(uint256 number) external pure returns (uint256) {
        console.log("doubling", number);
        return 2 * number;
    }

    receive() external payable {}
}
