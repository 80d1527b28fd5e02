// What the scripts share. Each one runs against the development chain at VARVE_RPC_URL.
import { readFileSync } from 'node:fs';

export const url = process.env.VARVE_RPC_URL;
export const mnemonic = `${'test '.repeat(11)}junk`;
export const pollingInterval = 50;

/** Returns the `abi` and the `bytecode` of a compiled contract. */
export const compiled = (name) =>
  JSON.parse(readFileSync(`artifacts/contracts/${name}.sol/${name}.json`));

/** The chain keeps no blobs, so a blob transaction has only their hashes. */
export const blobVersionedHashes = [`0x01${'bb'.repeat(31)}`];
