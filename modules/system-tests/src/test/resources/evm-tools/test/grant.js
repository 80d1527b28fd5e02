// Tests as Hardhat's users write them. They pass on anvil too.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { network } from 'hardhat';
import { parseSignature } from 'viem';
import grantModule from '../ignition/modules/Grant.js';

const { viem, ignition, networkHelpers: helpers } = await network.create();
const { loadFixture, time } = helpers;
const [owner, beneficiary] = await viem.getWalletClients();
const client = await viem.getPublicClient();
const START = 2_000_000_000;

const deploy = () => ignition.deploy(grantModule);
const mined = async (hash) => client.waitForTransactionReceipt({ hash: await hash, pollingInterval: 20 });

test('a quarter vests after a quarter of the time', async () => {
  const { coin, grant } = await loadFixture(deploy);
  await time.setNextBlockTimestamp(START + 250);
  await mined(grant.write.release([coin.address]));
  assert.equal(await coin.read.balanceOf([beneficiary.account.address]), 250n);
});

test('the fixture is as it was, and so is the time', async () => {
  const { coin, grant } = await loadFixture(deploy);
  assert.equal(await coin.read.balanceOf([grant.address]), 1000n);
  await time.increaseTo(START);
  assert.equal(await time.increase(100), START + 100);
  assert.equal(await grant.read.releasable([coin.address]), 100n);
});

test('blocks are mined by number', async () => {
  await loadFixture(deploy);
  const target = (await time.latestBlock()) + 300;
  await helpers.mineUpTo(target);
  assert.equal(await time.latestBlock(), target);
});

test('a contract is impersonated', async () => {
  const { coin, grant } = await loadFixture(deploy);
  await helpers.setBalance(grant.address, 10n ** 18n);
  await helpers.impersonateAccount(grant.address);
  const transfer = () => coin.write.transfer([owner.account.address, 7n], { account: grant.address });
  await mined(transfer());
  assert.equal(await coin.read.balanceOf([owner.account.address]), 7n);
  await helpers.stopImpersonatingAccount(grant.address);
  await assert.rejects(transfer());
});

test('a custom error is decoded', async () => {
  const { coin } = await loadFixture(deploy);
  const account = beneficiary.account;
  await assert.rejects(coin.write.mint([account.address, 1n], { account }), /OwnableUnauthorizedAccount/);
});

test('storage is set', async () => {
  const { coin } = await loadFixture(deploy);
  await helpers.setStorageAt(coin.address, 2, 5n);
  assert.equal(await coin.read.totalSupply(), 5n);
});

test('a permit is signed by the node', async () => {
  const { coin } = await loadFixture(deploy);
  const message = { owner: owner.account.address, spender: coin.address, value: 9n, nonce: 0n, deadline: 2n ** 64n };
  const members = ['address owner', 'address spender', 'uint256 value', 'uint256 nonce', 'uint256 deadline'];
  const { v, r, s } = parseSignature(
    await owner.signTypedData({
      domain: { name: 'Coin', version: '1', chainId: 31337, verifyingContract: coin.address },
      types: { Permit: members.map((member) => member.split(' ')).map(([type, name]) => ({ type, name })) },
      primaryType: 'Permit',
      message,
    }),
  );
  await mined(coin.write.permit([message.owner, message.spender, 9n, message.deadline, Number(v), r, s]));
  assert.equal(await coin.read.allowance([message.owner, message.spender]), 9n);
});
