#!/usr/bin/env node
// Forge would download a compiler. This gives it the one from npm, with the two commands that it uses.
const { readFileSync } = require('node:fs');
const solc = require('solc');

process.stdout.write(
  process.argv.includes('--version')
    ? `solc, the solidity compiler\nVersion: ${solc.version()}\n`
    : solc.compile(readFileSync(0, 'utf8')),
);
