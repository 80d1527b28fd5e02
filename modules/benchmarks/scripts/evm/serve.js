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
};
servers[name]();
