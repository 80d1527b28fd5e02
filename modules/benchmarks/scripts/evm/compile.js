// Prints the runtime code of Loop.sol.
const content = require('node:fs').readFileSync(`${__dirname}/Loop.sol`, 'utf8');
const outputSelection = { '*': { Loop: ['evm.deployedBytecode.object'] } };
const settings = { evmVersion: 'shanghai', optimizer: { enabled: true }, outputSelection };
const input = JSON.stringify({ language: 'Solidity', sources: { loop: { content } }, settings });
const { contracts } = JSON.parse(require('solc').compile(input));
process.stdout.write(`0x${contracts.loop.Loop.evm.deployedBytecode.object}`);
