import { fileURLToPath } from 'node:url';
import ignition from '@nomicfoundation/hardhat-ignition-viem';
import helpers from '@nomicfoundation/hardhat-network-helpers';
import runner from '@nomicfoundation/hardhat-node-test-runner';
import viem from '@nomicfoundation/hardhat-viem';

export default {
  plugins: [viem, ignition, helpers, runner],
  // Hardhat would download a compiler; this one comes from npm.
  solidity: {
    version: '0.8.39',
    path: fileURLToPath(import.meta.resolve('solc/soljson.js')),
  },
  networks: { dev: { type: 'http', url: process.env.VARVE_RPC_URL || 'http://127.0.0.1:8545' } },
};
