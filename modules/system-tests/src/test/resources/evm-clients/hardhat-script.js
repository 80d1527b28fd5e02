// A script for `hardhat run --network varve`. It has no keys: the development chain signs.
import assert from 'node:assert/strict';
import hardhat from 'hardhat';

const { ethers, network } = hardhat;
const WEEK_SECONDS = 7 * 24 * 3600;
const [ada, ben] = (await ethers.getSigners()).slice(6);

const coin = await ethers.deployContract('Coin', [1000], ada);
const paid = await (await coin.transfer(ben, 10)).wait();
const deed = await ethers.deployContract('Deed', ada);
await deed.mint(ada, 7);
await deed.transferFrom(ada, ben, 7);
assert.equal(await deed.ownerOf(7), ben.address);
await assert.rejects(
  deed.ownerOf(8),
  ({ data }) => deed.interface.parseError(data).name === 'ERC721NonexistentToken',
);

const trace = await network.provider.send('debug_traceTransaction', [paid.hash]);
assert.equal(trace.structLogs.at(-1).op, 'RETURN');

const amounts = async () => (await coin.queryFilter('Transfer')).map(({ args }) => args.value);
const snapshot = await network.provider.send('evm_snapshot');
await network.provider.send('evm_increaseTime', [WEEK_SECONDS]);
await network.provider.send('evm_mine');
const later = await (await coin.transfer(ben, 5)).wait();
assert.ok((await later.getBlock()).timestamp >= (await paid.getBlock()).timestamp + WEEK_SECONDS);
assert.equal(await coin.balanceOf(ben), 15n);
assert.equal(await coin.balanceOf(ben, { blockTag: paid.blockNumber }), 10n);
assert.deepEqual(await amounts(), [1000n, 10n, 5n]);

assert.equal(await network.provider.send('evm_revert', [snapshot]), true);
assert.equal(await ethers.provider.getTransactionReceipt(later.hash), null);
await coin.transfer(ben, 1);
assert.deepEqual(await amounts(), [1000n, 10n, 1n]);
console.log(`Ben has ${await coin.balanceOf(ben)} coins.`);
