// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";

/// Münzen für alle: what follows is further on in bytes than in characters.
contract Silver is ERC20("Silver", "SLV") {
    constructor() {
        _mint(msg.sender, 500);
    }

    function donate() external {
        _transfer(msg.sender, address(this), 7);
    }
}
