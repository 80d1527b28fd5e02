// The forms of bytes and numbers in requests and responses.

// biome-ignore lint/suspicious/noExplicitAny: only the functions that read a response use this type
export type Json = any;

declare global {
  interface JSON {
    rawJSON(text: string): object;
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

// A reviver is several times as slow, so digits in the middle of a string must not call for one.
const LONG_INTEGER = /(?:^|[:,[])\s*-?\d{16}/;
const LONG_NUMBER = /(?:^|[:,[])\s*-?(?:[\d.]{16}|[\d.]+[eE][-+]?\d{3})/;

/** Parses JSON. An integer that a `number` would round becomes a `bigint`. */
export function parse(text: string): Json {
  return LONG_INTEGER.test(text) ? JSON.parse(text, exactInteger) : JSON.parse(text);
}

function exactInteger(_: string, value: unknown, context?: { source?: string }): unknown {
  const source = context?.source ?? '';
  return /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value;
}

/** Parses a value. Any other number that a `number` would round stays as raw JSON. */
export function parseValue(text: string): Json {
  const json = text.startsWith('\uFEFF') ? text.slice(1) : text;
  if (!LONG_NUMBER.test(json)) return JSON.parse(json);
  return JSON.parse(json, (name, value, context?: { source?: string }) => {
    const [exact, source] = [exactInteger(name, value, context), context?.source ?? ''];
    return typeof exact === 'number' && digits(source) !== digits(String(exact))
      ? JSON.rawJSON(source)
      : exact;
  });
}

/** Returns the significant digits of a number. */
function digits(number: string): string {
  return number.replace(/[eE].*|[-.]/g, '').replace(/^0+|0+$/g, '');
}

export function typeName(value: unknown): string {
  return value === null
    ? 'null'
    : typeof value === 'object'
      ? (value.constructor?.name ?? 'object')
      : typeof value;
}

/** Whether the own fields of an object are known to be its whole content. */
function isData(value: object): boolean {
  let prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null || Array.isArray(value)) return true;
  if (Object.prototype.toString.call(value) !== '[object Object]' || Symbol.iterator in value)
    return false;
  let isInstance = false;
  for (; Object.getPrototypeOf(prototype) !== null; prototype = Object.getPrototypeOf(prototype)) {
    const members = Object.values(Object.getOwnPropertyDescriptors(prototype));
    if (members.some((member) => member.get)) return false; // it may show a private field
    isInstance = true;
  }
  return !isInstance || Object.keys(value).length > 0;
}

/** Writes a value as JSON with exact integers, and accepts only what JSON is known to hold. */
export function stringify(json: unknown): string {
  if (typeof json === 'number' && Number.isFinite(json)) return String(json);
  return JSON.stringify(json, function (name, value) {
    const given = this[name]; // before its method toJSON
    if (typeof value === 'bigint') return JSON.rawJSON(value.toString());
    const isHeld =
      typeof value === 'object'
        ? !(given instanceof Date || ArrayBuffer.isView(given)) && (value === null || isData(value))
        : value === undefined
          ? name !== '' && !Array.isArray(this)
          : typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
    if (isHeld) return value;
    throw new TypeError(
      `JSON cannot hold this ${typeName(given)}. Convert or await it, or give it a method toJSON.`,
    );
  });
}

export function wellFormed(text: string): string {
  if (!text.isWellFormed()) throw new TypeError('UTF-8 cannot hold half of a surrogate pair.');
  return text;
}

export function toBytes(data: string | Uint8Array): Uint8Array {
  return typeof data === 'string' ? encoder.encode(wellFormed(data)) : data;
}

/** Returns a key that later changes of the caller's array leave alone. */
export function checkedKey(key: string | Uint8Array): string | Uint8Array {
  if (typeof key !== 'string' && !(key instanceof Uint8Array)) {
    throw new TypeError(`A key must be a string or a Uint8Array, not this ${typeName(key)}.`);
  }
  if (key.length === 0) throw new TypeError('A key must have at least one byte.');
  return typeof key === 'string' ? wellFormed(key) : new Uint8Array(key);
}

export function toText(data: string | Uint8Array): string {
  return typeof data === 'string' ? data : decoder.decode(data);
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function toUrl(key: string | Uint8Array): string {
  return asBuffer(toBytes(key)).toString('base64url');
}

export function toMember(data: string | Uint8Array): Json {
  return typeof data === 'string'
    ? wellFormed(data)
    : { base64: asBuffer(data).toString('base64') };
}

export function fromMember(member: Json): string | Uint8Array {
  return typeof member === 'string' ? member : new Uint8Array(Buffer.from(member.base64, 'base64'));
}

export function duration(ms: number): string {
  return `PT${(ms / 1000).toFixed(3)}S`;
}
