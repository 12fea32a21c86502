// SPDX-License-Identifier: MIT
// Workloads for bench_evm.py. Each contract's run(n) does an amount of work that grows with n.
pragma solidity ^0.8.20;

contract Sorting {
    function run(uint256 n) public pure virtual returns (uint256) {
        uint256[] memory numbers = new uint256[](n);
        uint256 seed = 1;
        for (uint256 i; i < n; i++) {
            seed = (seed * 48271) % 2147483647;
            numbers[i] = seed;
        }
        sort(numbers, 0, int256(n) - 1);
        return numbers[n / 2];
    }

    function sort(uint256[] memory numbers, int256 low, int256 high) internal pure {
        if (low >= high) return;
        uint256 pivot = numbers[uint256((low + high) / 2)];
        int256 i = low;
        int256 j = high;
        while (i <= j) {
            while (numbers[uint256(i)] < pivot) i++;
            while (numbers[uint256(j)] > pivot) j--;
            if (i <= j) {
                (numbers[uint256(i)], numbers[uint256(j)]) = (numbers[uint256(j)], numbers[uint256(i)]);
                i++;
                j--;
            }
        }
        sort(numbers, low, j);
        sort(numbers, i, high);
    }
}

/// Packed encoding leaves Solidity's free memory pointer between two words.
contract UnalignedSorting is Sorting {
    function run(uint256 n) public pure override returns (uint256) {
        return super.run(n + abi.encodePacked("label", n).length);
    }
}

contract FixedPoint {
    int256 constant ONE = 1e18;

    function multiply(int256 a, int256 b) internal pure returns (int256) {
        return (a * b) / ONE;
    }

    /// Counts the steps of points of the Mandelbrot set.
    function run(uint256 n) external pure returns (uint256 steps) {
        for (uint256 point; point < n; point++) {
            int256 real = (int256(point % 20) * ONE) / 8 - 2 * ONE;
            int256 imaginary = (int256((point / 20) % 16) * ONE) / 8 - ONE;
            int256 x;
            int256 y;
            for (uint256 i; i < 20 && multiply(x, x) + multiply(y, y) < 4 * ONE; i++) {
                (x, y) = (multiply(x, x) - multiply(y, y) + real, 2 * multiply(x, y) + imaginary);
                steps++;
            }
        }
    }
}

contract Recursion {
    function fibonacci(uint256 n) internal pure returns (uint256) {
        return n < 2 ? n : fibonacci(n - 1) + fibonacci(n - 2);
    }

    function run(uint256 n) external pure returns (uint256 total) {
        for (uint256 i; i < n; i++) total += fibonacci(i % 14);
    }
}

contract Text {
    function write(uint256 number) internal pure returns (bytes memory digits) {
        uint256 length = 1;
        for (uint256 rest = number; rest > 9; rest /= 10) length++;
        digits = new bytes(length);
        for (; length > 0; number /= 10) digits[--length] = bytes1(uint8(48 + (number % 10)));
    }

    function run(uint256 n) external pure returns (uint256 sevens) {
        for (uint256 i; i < n; i++) {
            bytes memory line = bytes.concat("item ", write(i * 7919));
            for (uint256 j; j < line.length; j++) {
                if (line[j] == "7") sevens++;
            }
        }
    }
}

contract Token {
    mapping(address => uint256) balances;

    event Transfer(address indexed from, address indexed to, uint256 amount);

    function move(address from, address to, uint256 amount) internal {
        require(to != address(0), "no recipient");
        require(balances[from] >= amount, "too poor");
        balances[from] -= amount;
        balances[to] += amount;
        emit Transfer(from, to, amount);
    }

    function run(uint256 n) external {
        balances[msg.sender] = 1e30;
        for (uint256 i; i < n; i++) move(msg.sender, address(uint160(1 + (i % 50))), i);
    }
}

contract Heap {
    struct Order {
        int128 price;
        uint64 amount;
    }

    Order[] orders;

    function run(uint256 n) external returns (int128) {
        for (uint256 i; i < n; i++) {
            Order memory order = Order(int128(int256((i * 7919) % 1000)) - 500, uint64(i));
            uint256 index = orders.length;
            orders.push();
            for (; index > 0 && orders[(index - 1) / 2].price > order.price; index = (index - 1) / 2) {
                orders[index] = orders[(index - 1) / 2];
            }
            orders[index] = order;
        }
        return orders[0].price;
    }
}

contract ExternalCalls {
    function next(uint256 number) external pure returns (uint256) {
        return number + 1;
    }

    function run(uint256 n) external view returns (uint256 number) {
        for (uint256 i; i < n; i++) number = this.next(number);
    }
}

contract Vectors {
    struct Vector {
        int256 x;
        int256 y;
        int256 z;
    }

    function add(Vector memory a, Vector memory b) internal pure returns (Vector memory) {
        return Vector(a.x + b.x, a.y + b.y, a.z + b.z);
    }

    function run(uint256 n) external pure returns (int256) {
        Vector memory position;
        for (uint256 i; i < n; i++) position = add(position, Vector(1, -2, int256(i)));
        return position.z;
    }
}

contract Encoding {
    function run(uint256 n) external pure returns (uint256 size) {
        for (uint256 i; i < n; i++) size += abi.encodeWithSignature("pay(uint256,uint256)", i, size).length;
    }
}

contract Sha256Chain {
    function run(uint256 n) external pure returns (bytes32 link) {
        for (uint256 i; i < n; i++) link = sha256(abi.encode(link));
    }
}

contract HashChain {
    function run(uint256 n) external pure returns (bytes32 link) {
        for (uint256 i; i < n; i++) link = keccak256(abi.encodePacked(link, i));
    }
}

contract Ticket {
    bool used;

    function use() external {
        require(!used, "already used");
        used = true;
    }
}

contract Factory {
    function run(uint256 n) external returns (uint256 refusals) {
        for (uint256 i; i < n; i++) {
            Ticket ticket = new Ticket();
            ticket.use();
            try ticket.use() {} catch { refusals++; }
        }
    }
}
