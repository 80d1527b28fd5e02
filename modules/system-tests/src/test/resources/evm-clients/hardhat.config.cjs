require('@nomicfoundation/hardhat-ethers');
const { subtask } = require('hardhat/config');
const { TASK_COMPILE_SOLIDITY_GET_SOLC_BUILD } = require('hardhat/builtin-tasks/task-names');
const { version } = require('solc/package.json');

// Hardhat would download a compiler; this one comes from npm.
subtask(TASK_COMPILE_SOLIDITY_GET_SOLC_BUILD, async () => ({
  compilerPath: require.resolve('solc/soljson.js'),
  isSolcJs: true,
  version,
  longVersion: version,
}));

const compiler = (evmVersion) => ({
  version,
  settings: { evmVersion, optimizer: { enabled: true }, metadata: { appendCBOR: false } },
});

module.exports = {
  solidity: {
    compilers: [compiler('osaka')],
    overrides: { 'contracts/Token.sol': compiler('shanghai') }, // it runs on every fork
  },
  networks: {
    varve: { url: process.env.VARVE_RPC_URL ?? '', timeout: 90_000 },
    // The chain that differential.js compares with, set up like Varve's development chain.
    hardhat: {
      hardfork: 'osaka',
      blockGasLimit: 60_000_000,
      coinbase: '0x0000000000000000000000000000000000000000',
      initialDate: '2020-01-01',
      allowBlocksWithSameTimestamp: true,
      throwOnTransactionFailures: false,
    },
  },
};
