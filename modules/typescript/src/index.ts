/// <reference lib="esnext.disposable" preserve="true" />

export type {
  CallOptions,
  ClientOptions,
  CommitOptions,
  PutOptions,
  ReadOptions,
  ScanOptions,
  WriteOptions,
} from './client.ts';
export { Client } from './client.ts';
export type { Configuration, Parser } from './configuration.ts';
export {
  ConflictError,
  ForbiddenError,
  HistoryGoneError,
  LeaseLostError,
  RejectedError,
  UnauthenticatedError,
  UnavailableError,
  UnknownOutcomeError,
  VarveError,
} from './errors.ts';
export type { Lock, LockOptions } from './leases.ts';
export type {
  Change,
  Commit,
  Condition,
  Difference,
  Entry,
  Fence,
  Job,
  Key,
  Operation,
  Outcome,
  Range,
  Reverted,
  State,
  Value,
  Version,
} from './model.ts';
export type { Transaction } from './transaction.ts';
export type { Watch } from './watch.ts';
export type { Handler, WorkOptions } from './worker.ts';
