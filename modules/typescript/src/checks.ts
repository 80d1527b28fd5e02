// Refuses the options and the functions that the client could not honor.

import { inspect } from 'node:util';
import { isGeneratorFunction, isGeneratorObject } from 'node:util/types';
import { type Json, typeName } from './json.ts';

type Rule = [
  expected: string,
  hasType: (value: Json) => boolean,
  isInRange?: (value: Json) => boolean,
];

const MAX_MS = 100 * 365 * 86_400_000;

const isNumber = (value: unknown) => typeof value === 'number';
const isKey = (value: unknown) => typeof value === 'string' || value instanceof Uint8Array;
const isRevision = (value: unknown) => Number.isSafeInteger(value) && Number(value) >= 0;
const millis = (least: number, most = Infinity): Rule => [
  `a number of milliseconds from ${least} to ${most}`,
  isNumber,
  (ms) => ms >= least && ms <= most,
];
const count = (least: number): Rule => [
  `an integer of at least ${least}`,
  isNumber,
  (value) => Number.isSafeInteger(value) && value >= least,
];
const key: Rule = ['a string or a Uint8Array', isKey];
const text: Rule = ['a string', (value) => typeof value === 'string'];
const flag: Rule = ['a boolean', (value) => typeof value === 'boolean'];
const list: Rule = ['an array', Array.isArray];
const callable: Rule = ['a function', (value) => typeof value === 'function'];
const anything: Rule = ['a value', () => true];
const state: Rule = [
  'a revision, a valid Date, an ISO time or the name of a tag',
  (value) =>
    isRevision(value) ||
    typeof value === 'string' ||
    (value instanceof Date && value.getTime() >= 0),
];

/** A name means the same in all calls. */
const RULES = {
  ...{ prefix: key, start: key, end: key, get: key, put: key, append: key, delete: key, add: key },
  ...{
    increment: key,
    exists: key,
    absent: key,
    value: anything,
    unchanged: anything,
    deleteRange: anything,
  },
  ...{ at: state, since: state, until: state, message: text, enqueue: text, lock: text },
  ...{ reverse: flag, snapshot: flag, optional: flag, move: flag, when: list, otherwise: list },
  ...{
    fetch: callable,
    warn: callable,
    limit: count(0),
    concurrency: count(1),
    maxAttempts: count(1),
  },
  ...{
    ttlMs: millis(1, MAX_MS),
    delayMs: millis(0, MAX_MS),
    leaseMs: millis(1000, 365 * 86_400_000),
  },
  ...{ timeoutMs: millis(0), retryForMs: millis(0) },
  after: ['a revision or a position', (value) => isRevision(value) || typeof value === 'string'],
  delta: [
    'a safe integer or a bigint',
    (value) => isNumber(value) || typeof value === 'bigint',
    (value) => !isNumber(value) || Number.isSafeInteger(value),
  ],
  signal: ['an AbortSignal', (value) => value instanceof AbortSignal],
  token: ['a string or a function', (value) => /^(string|function|bigint)$/.test(typeof value)],
  url: ['a string or an array', (value) => typeof value === 'string' || Array.isArray(value)],
} satisfies Record<string, Rule>;

export type Name = keyof typeof RULES;

export const RANGE = ['prefix', 'start', 'end'] as const;

export function checkValue(name: Name, value: unknown): void {
  const [expected, hasType, isInRange]: Rule = RULES[name];
  if (!hasType(value))
    throw new TypeError(`${name} must be ${expected}, not this ${typeName(value)}.`);
  if (isInRange && !isInRange(value))
    throw new RangeError(`${name} must be ${expected}, not ${value}.`);
}

/** Throws unless an object has only these options. One that is `undefined` is not given. */
export function checkOptions(options: Json, ...names: Name[]): void {
  if (Object.prototype.toString.call(options) !== '[object Object]') {
    throw new TypeError(
      `Expected an object with ${names.join(', ')}, not this ${typeName(options)}.`,
    );
  }
  for (const name in options) {
    if (!names.includes(name as Name)) {
      throw new TypeError(`The option ${name} is unknown here. Known are ${names.join(', ')}.`);
    }
    if (options[name] !== undefined) checkValue(name as Name, options[name]);
  }
}

const NEVER_RUNS = 'A generator would never run. Pass a function without * and yield.';

/** Refuses a function whose call would not run its code. */
export function checkFunction(code: unknown, name: string): void {
  if (typeof code !== 'function')
    throw new TypeError(`${name} must be a function, not this ${typeName(code)}.`);
  if (isGeneratorFunction(code)) throw new TypeError(NEVER_RUNS);
}

/** Returns the result of an application's function, unless the function has yet to run. */
export function finished<T>(result: T): T {
  if (typeof result === 'object' && isGeneratorObject(result)) throw new TypeError(NEVER_RUNS);
  return result;
}

/** Describes whatever the application has thrown, and never throws. */
export function describe(thrown: unknown): string {
  try {
    const isPlain = typeof thrown === 'object' && !(thrown instanceof Error);
    return (isPlain ? inspect(thrown, { breakLength: Infinity }) : String(thrown)).toWellFormed();
  } catch {
    return 'An error that cannot be printed';
  }
}
