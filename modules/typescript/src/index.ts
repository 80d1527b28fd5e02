/// <reference lib="esnext.disposable" preserve="true" />

export type {
  CallOptions,
  ClientOptions,
  CommitOptions,
  PutOptions,
  ReadOptions,
  ScanOptions,
  TagOptions,
  WatchOptions,
  WriteOptions,
} from './client.ts';
export { Client } from './client.ts';
export type { Configuration, Parser } from './configuration.ts';
export {
  BulkLoadError,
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
  Loaded,
  Operation,
  Outcome,
  Range,
  Reverted,
  State,
  Tag,
  Value,
  Version,
  Write,
} from './model.ts';
export type { Transaction } from './transaction.ts';
export type { Watch } from './watch.ts';
export type { Handler, WorkOptions } from './worker.ts';
