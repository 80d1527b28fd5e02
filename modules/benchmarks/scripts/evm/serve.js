// node serve.js NAME PORT: serves JSON-RPC on loopback, in memory and without a log.
const [name, port] = [process.argv[2], Number(process.argv[3])];
const hostname = '127.0.0.1';

const servers = {
  // The server of `hardhat node`, which would also print each request.
  async hardhat() {
    const { run, network } = require('hardhat');
    await (await run('node:create-server', { hostname, port, provider: network.provider })).listen();
  },

  async ganache() {
    const wallet = { mnemonic: `${'test '.repeat(11)}junk`, totalAccounts: 20 };
    const options = { wallet, chain: { chainId: 31337 }, logging: { quiet: true } };
    await require('ganache').server(options).listen(port, hostname);
  },

  // The bare machine. It serves only `eth_call` with the code as a state override.
  async ethereumjs() {
    const evm = await require('@ethereumjs/evm').createEVM();
    const bytes = (hex) => Uint8Array.from(Buffer.from(hex.slice(2), 'hex'));
    async function answer(request, response) {
      const { id, params } = await require('node:stream/consumers').json(request);
      const [{ to, data, gas }, , overrides] = params;
      const call = { code: bytes(overrides[to].code), data: bytes(data), gasLimit: BigInt(gas) };
      const result = `0x${Buffer.from((await evm.runCode(call)).returnValue).toString('hex')}`;
      response.end(JSON.stringify({ jsonrpc: '2.0', id, result }));
    }
    require('node:http').createServer(answer).listen(port, hostname);
  },
};
servers[name]();
