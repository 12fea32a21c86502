// SPDX-License-Identifier: MIT
pragma solidity ^0.8.20;

import {console2} from "forge-std/console2.sol";

// A comment "sees" lists the variables on each arrival at its line.
abstract contract Base {
    uint256 total;

    constructor(uint256 start, bool unread) {
        total = start; // sees start=6 unread=true
    }
}

contract Scopes is Base {
    enum Side { Buy, Sell }
    struct Order { Side side; string note; }
    uint256 constant ONE = 1;
    mapping(uint256 => Order) orders;

    constructor(uint256 half) Base(2 * half, true) {
        total += ONE; // sees half=3
    }

    modifier above(uint256 least) {
        uint256 before = total;
        _;
        require(before > least); // sees least=2 before=7 | least=1 before=7
    }

    function run(string calldata word, int8[] calldata list) external above(1) above(2) {
        factorial(2); // sees word="né" list=[-1, 2]
        references(Order(Side.Sell, word));
        shadows(0x1ff);
        last();
        recover();
        console2.log("%2e%% of %x", uint256(1250), uint256(255));
        console2.log("signed", list[0]);
    }

    function factorial(uint256 n) internal returns (uint256 product) {
        if (n == 0) return 1;
        uint256 rest = factorial(n - 1);
        product = n * rest; // sees n=1 product=0 rest=1 | n=2 product=0 rest=1
    }

    function references(Order memory order) internal {
        Order storage kept = orders[4];
        bytes2[2] memory pair;
        pair[1] = "ab";
        kept.note = "x"; // sees order= side=Sell note="né" kept=→ orders[4] pair=[0x0000, 0x6162]
    }

    function shadows(uint256 wide) internal {
        for (uint256 i = 0; i < 2; i++) {
            uint8 low = uint8(wide + i);
            total += low; // sees wide=511 i=0 low=255 | wide=511 i=1 low=0
        }
        (, bool low) = (1, true);
        total = ONE; // sees wide=511 low=true
    }

    function last() internal view {
        uint256[] memory huge = new uint256[](5000);
        require(total > 0); // sees huge=unknown
    }

    function recover() internal {
        try this.refuse() {} catch Error(string memory reason) {
            total = bytes(reason).length; // sees reason="no"
        }
    }

    function refuse() external pure {
        revert("no");
    }

    function add(uint256 a) external pure {
        uint256 sum = a + 1;
    }
}
