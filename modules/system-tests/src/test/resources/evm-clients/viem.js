// viem as an application uses it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as viem from 'viem';
import { mnemonicToAccount } from 'viem/accounts';
import { blobVersionedHashes, compiled, mnemonic, pollingInterval, url } from './common.js';

const [account, recipient, delegator] = [3, 4, 5].map((addressIndex) =>
  mnemonicToAccount(mnemonic, { addressIndex }));
const [ada, ben] = [account.address, recipient.address];
const chain = viem.defineChain({
  id: 31337,
  name: 'Varve',
  nativeCurrency: { name: 'Ether', symbol: 'ETH', decimals: 18 },
  rpcUrls: { default: { http: [url] } },
});
const transport = viem.http(url, { timeout: 90_000 });
const client = viem
  .createWalletClient({ account, chain, transport, pollingInterval })
  .extend(viem.publicActions)
  .extend(viem.testActions({ mode: 'ganache' }));
const mined = async (sent) => client.waitForTransactionReceipt({ hash: await sent });
const causedBy = (type) => (error) => error.walk((cause) => cause instanceof type) !== null;

async function deploy(name, ...args) {
  const { abi, bytecode } = compiled(name);
  const { contractAddress } = await mined(client.deployContract({ abi, bytecode, args }));
  return viem.getContract({ address: contractAddress, abi, client });
}

test('an ERC-20 transfer changes the balances, and earlier blocks keep theirs', async () => {
  const coin = await deploy('Coin', 1000n);
  const { request, result } = await coin.simulate.transfer([ben, 10n]);
  assert.equal(result, true);
  const { blockNumber } = await mined(client.writeContract(request));
  await mined(coin.write.transfer([ben, 5n]));

  assert.equal(await coin.read.balanceOf([ben]), 15n);
  assert.equal(await coin.read.balanceOf([ben], { blockNumber }), 10n);
  const events = await coin.getEvents.Transfer({ to: ben }, { fromBlock: 'earliest' });
  assert.deepEqual(events.map(({ args }) => args.value), [10n, 5n]);
});

test('an ERC-721 token changes its owner', async () => {
  const deed = await deploy('Deed');
  const { blockNumber } = await mined(deed.write.mint([ada, 7n]));
  await mined(deed.write.safeTransferFrom([ada, ben, 7n]));

  assert.equal(await deed.read.ownerOf([7n]), ben);
  assert.equal(await deed.read.ownerOf([7n], { blockNumber }), ada);
});

test('filters deliver each new log and block once', async () => {
  const coin = await deploy('Coin', 1000n);
  const filter = await coin.createEventFilter.Transfer({ to: ben });
  const blocks = await client.createBlockFilter();
  for (const amount of [1n, 2n]) {
    const { blockHash } = await mined(coin.write.transfer([ben, amount]));

    const logs = await client.getFilterChanges({ filter });
    assert.deepEqual(logs.map(({ args }) => args.value), [amount]);
    assert.deepEqual(await client.getFilterChanges({ filter: blocks }), [blockHash]);
  }
  assert.equal(await client.uninstallFilter({ filter }), true);
});

test('a watcher follows the logs', async () => {
  const coin = await deploy('Coin', 1_000_000n);
  const amounts = [];
  const onLogs = (logs) => amounts.push(...logs.map(({ args }) => args.value));
  const stop = coin.watchEvent.Transfer({ to: ben }, { onLogs, onError: assert.ifError });
  for (let amount = 1n; amounts.length < 3; amount++) {
    await mined(coin.write.transfer([ben, amount]));
  }
  stop();

  assert.deepEqual(amounts.slice(1, 3), [amounts[0] + 1n, amounts[0] + 2n]);
});

test('a custom error is decoded from a call and from an estimate', async () => {
  const coin = await deploy('Coin', 1000n);
  for (const attempt of [coin.simulate.transfer, coin.write.transfer]) {
    await assert.rejects(attempt([ben, 1001n]), ({ cause: { data } }) => {
      assert.equal(data.errorName, 'ERC20InsufficientBalance');
      assert.deepEqual(data.args, [ada, 1000n, 1001n]);
      return true;
    });
  }
});

test('refusals are recognized', async () => {
  const send = (fields) => client.sendTransaction({ to: ben, gas: 21_000n, ...fields });
  await mined(send({}));
  await assert.rejects(send({ nonce: 0, value: 1n }), causedBy(viem.NonceTooLowError));
  await assert.rejects(send({ value: 10n ** 30n }), causedBy(viem.InsufficientFundsError));
  await assert.rejects(send({ gas: 20_999n }), causedBy(viem.IntrinsicGasTooLowError));
  await assert.rejects(send({ gasPrice: 1n }), causedBy(viem.FeeCapTooLowError));
});

test('a trace shows the inner call that made a transaction fail', async () => {
  const [coin, deed] = [await deploy('Coin', 1n), await deploy('Deed')];
  const receipt = await mined(deed.write.mint([coin.address, 7n], { gas: 200_000n }));
  assert.equal(receipt.status, 'reverted');
  const { output, calls } = await client.request({
    method: 'debug_traceTransaction',
    params: [receipt.transactionHash, { tracer: 'callTracer' }],
  });

  const { errorName } = viem.decodeErrorResult({ abi: deed.abi, data: output });
  assert.equal(errorName, 'ERC721InvalidReceiver');
  assert.deepEqual(calls.map(({ type, from, to, error }) => [type, from, to, error]), [
    ['CALL', deed.address, coin.address, 'execution reverted'],
  ]);
});

test('a transaction of each type is mined', async () => {
  const { address, abi } = await deploy('Coin', 1000n);
  const data = viem.encodeFunctionData({ abi, functionName: 'transfer', args: [ben, 1n] });
  const { accessList } = await client.createAccessList({ to: address, data });
  assert.equal(accessList[0].storageKeys.length, 2);
  const authorization = await client.signAuthorization({ account: delegator, address });
  const types = {
    legacy: {},
    eip2930: { accessList },
    eip1559: { accessList },
    eip4844: { blobVersionedHashes, maxFeePerBlobGas: await client.getBlobBaseFee() },
    eip7702: { authorizationList: [authorization] },
  };
  for (const [type, fields] of Object.entries(types)) {
    const receipt = await mined(client.sendTransaction({ type, to: address, data, ...fields }));
    assert.deepEqual([receipt.type, receipt.status, receipt.logs.length], [type, 'success', 1]);
  }
  assert.equal(await client.getCode(delegator), `0xef0100${address.slice(2)}`);
});

test('a call can override state, and run code that is not deployed', async () => {
  const { address, abi, read } = await deploy('Coin', 1000n);
  const stateDiff = [{ slot: viem.pad('0x02'), value: viem.pad('0x07') }];
  assert.equal(await read.totalSupply({ stateOverride: [{ address, stateDiff }] }), 7n);

  const contracts = ['symbol', 'totalSupply'].map((name) => ({ address, abi, functionName: name }));
  const results = await client.multicall({ contracts, deployless: true, allowFailure: false });
  assert.deepEqual(results, ['COIN', 1000n]);
});

test('the fee history has the tip of a block', async () => {
  await mined(client.sendTransaction({ to: ben, maxPriorityFeePerGas: 7n }));
  const { reward } = await client.getFeeHistory({ blockCount: 1, rewardPercentiles: [50] });
  assert.deepEqual(reward, [[7n]]);
});

test('the test client returns to a snapshot', async () => {
  const coin = await deploy('Coin', 1000n);
  const id = await client.snapshot();
  await mined(coin.write.transfer([ben, 10n]));
  await client.revert({ id });

  assert.equal(await coin.read.balanceOf([ben]), 0n);
});
