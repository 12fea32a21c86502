// SPDX-License-Identifier: MIT
pragma solidity ^0.8.27;

// Each comment names the function and argument that fail on its line, and words of the explanation.

contract Kid {
    uint256 public count;

    function refuse() external pure {
        revert(); // causes 7:
    }

    function touch() external {
        count = 1;
    }

    receive() external payable {
        count++; // causes 8: only 2300 gas
    }
}

interface Talker {
    function touch() external returns (uint256);
}

contract Failing {
    error Low();

    string constant CLOSED = "closed";
    uint256 sold;

    function twins(uint256 x) external {
        require(x != 1, "invalid order"); // twins 1: invalid order
        sold += x;
        require(x != 2, "invalid order"); // twins 2: invalid order
        if (x == 3) revert Low(); // twins 3: Low
        if (x == 4) {
            sold += x;
            revert Low(); // twins 4: Low
        }
        if (x != 5) {
            sold = 7;
        } else {
            revert Low(); // twins 5: Low
        }
        require(x != 6); // twins 6:
        if (x == 7) {
            revert(); // twins 7:
        }
        require(x != 8, CLOSED); // twins 8: closed
        require(x != 9, CLOSED); // twins 9: closed
    }

    function merged(uint256 x) external pure {
        if (x == 1) revert Low(); // merged 1: Low
        revert Low(); // merged 2: Low
    }

    function causes(uint256 x) external {
        Kid kid = new Kid{salt: 0}();
        if (x == 1) payable(msg.sender).transfer(address(this).balance + 1); // causes 1: more than its balance
        if (x == 2) Kid(payable(address(99))).touch(); // causes 2: no contract at 0x00
        if (x == 3) sold = Kid(payable(address(99))).count(); // causes 3: no contract at 0x00
        if (x == 4) new Kid{salt: 0}(); // causes 4: salt
        if (x == 5) sold = Talker(address(kid)).touch(); // causes 5: too little data
        if (x == 6) {
            (bool paid,) = msg.sender.call{value: 2}("");
            require(paid); // causes 6: more than its balance
        }
        if (x == 7) kid.refuse();
        if (x == 8) payable(kid).transfer(1);
        try kid.refuse() {} catch {}
        require(x != 9); // causes 9:
        if (payable(msg.sender).send(2)) sold = 1;
        require(x != 10); // causes 10:
    }
}
