// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.20;

/// Loops that use no state. The input is the kind of loop and the number of turns.
contract Loop {
    fallback(bytes calldata input) external returns (bytes memory) {
        (bool hashes, uint256 turns) = abi.decode(input, (bool, uint256));
        return abi.encode(hashes ? hashing(turns) : arithmetic(turns));
    }

    function arithmetic(uint256 turns) private pure returns (uint256 x) {
        for (uint256 i = 0; i < turns; i++) {
            x = ((x * 6364136223846793005 + i) % (2 ** 127 - 1)) ^ (x >> 7);
        }
    }

    function hashing(uint256 turns) private pure returns (uint256 x) {
        for (uint256 i = 0; i < turns; i++) {
            assembly {
                mstore(0, x)
                mstore(32, i)
                x := keccak256(0, 64)
            }
        }
    }
}
