// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

contract Loan {
    address public owner;
    address public lastSeized;
    uint256 public deadline;
    mapping(address => uint256) public collateral;
    mapping(address => mapping(address => uint256)) public debts;

    error NotOwner(address caller);
    event Seized(address previous, address debtor, uint256 amount);

    modifier onlyOwner() {
        if (msg.sender != owner) revert NotOwner(msg.sender);
        _;
    }

    constructor(uint256 _durationInSeconds) {
        owner = msg.sender;
        deadline = block.timestamp + _durationInSeconds;
    }

    function deposit() external payable {
        collateral[msg.sender] += msg.value;
    }

    function borrow(uint256 amount) external {
        uint256 limit = (collateral[msg.sender] * 80) / 100;
        require(debts[owner][msg.sender] + amount <= limit, "over the limit");
        debts[owner][msg.sender] += amount;
        payable(msg.sender).transfer(amount);
    }

    function seize(address debtor) external onlyOwner {
        require(block.timestamp >= deadline, "too early");
        emit Seized(lastSeized, debtor, collateral[debtor]);
        lastSeized = debtor;
        collateral[debtor] = 0;
    }

    function clock() external view returns (uint256 time, uint256 number) {
        return (block.timestamp, block.number);
    }
}
