// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {Coin} from "../contracts/Grant.sol";

interface Vm {
    function startBroadcast() external;
}

/// Deploys with a salt, so through the CREATE2 deployer.
contract Deploy {
    function run() external returns (Coin coin) {
        Vm(address(uint160(uint256(keccak256("hevm cheat code"))))).startBroadcast();
        coin = new Coin{salt: "varve"}(msg.sender);
        coin.mint(msg.sender, 42);
    }
}
