/** A call has failed. Nothing was written, except with `UnknownOutcomeError` or `BulkLoadError`. */
export class VarveError extends Error {
  override readonly name: string = 'VarveError';
  /** A stable name for the reason, such as `VALUE_TOO_LARGE`. */
  readonly code: string;
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  /** All members of the server's response. */
  readonly problem: Readonly<Problem>;

  constructor(problem: Problem, options?: ErrorOptions) {
    super(`${problem.code}: ${problem.detail}`, options);
    this.code = problem.code;
    this.status = problem.status ?? 0;
    this.problem = problem;
  }
}

export interface Problem {
  code: string;
  detail: string;
  status?: number;
  [member: string]: unknown;
}

/** No node has served the call in time. The same call may succeed later. */
export class UnavailableError extends VarveError {
  override readonly name = 'UnavailableError';
  /** The pause for which the server has asked. */
  retryAfterMs = 0;
  /** @internal */
  mayHaveRun = false;
}

/** A write may have been applied. It cannot be applied after a later write of this client. */
export class UnknownOutcomeError extends VarveError {
  override readonly name = 'UnknownOutcomeError';
}

/** A bulk load has stopped after its first `committed` operations, which stay. */
export class BulkLoadError extends VarveError {
  override readonly name = 'BulkLoadError';
  readonly committed: number = 0;
  /** If false, the operations of one more request may have been committed. */
  readonly isExact: boolean = true;
}

/** Another commit has changed the keys on which a transaction or an undo depends. */
export class ConflictError extends VarveError {
  override readonly name = 'ConflictError';
}

/** The requested state was pruned or erased, or was rolled back by a restore. */
export class HistoryGoneError extends VarveError {
  override readonly name = 'HistoryGoneError';
}

/** A lock or a job is no longer held. */
export class LeaseLostError extends VarveError {
  override readonly name = 'LeaseLostError';
}

/** The server does not accept the token. */
export class UnauthenticatedError extends VarveError {
  override readonly name = 'UnauthenticatedError';
}

/** The caller lacks a right. */
export class ForbiddenError extends VarveError {
  override readonly name = 'ForbiddenError';
}

/**
 * Throw this error to reject a configuration, or to make a job a dead letter at once. Other people
 * read its message, so the message must not contain a value.
 */
export class RejectedError extends Error {
  override readonly name = 'RejectedError';
}

const KINDS: Record<string, typeof VarveError> = {
  TRANSACTION_CONFLICT: ConflictError,
  PRECONDITION_FAILED: ConflictError,
  REVISION_PRUNED: HistoryGoneError,
  REVISION_LOST: HistoryGoneError,
  LOCK_LOST: LeaseLostError,
  JOB_LOST: LeaseLostError,
  401: UnauthenticatedError,
  403: ForbiddenError,
};

/** @internal */
export function unavailable(code: string, detail: string, mayHaveRun = false, cause?: unknown) {
  return Object.assign(new UnavailableError({ code, detail }, { cause }), { mayHaveRun });
}

const OF_EARLIER_ATTEMPT = /^(IDEMPOTENCY_IN_PROGRESS|RESPONSE_EXPIRED|TRANSACTION_BUSY)$/;

/** @internal */
export function errorOf(problem: Problem, retryAfter?: string | null): VarveError {
  const { code, status = 0 } = problem;
  const isOfEarlierAttempt = OF_EARLIER_ATTEMPT.test(code);
  if (status === 408 || status === 429 || (status >= 500 && status !== 507) || isOfEarlierAttempt) {
    const isRefusal = status === 429 || (status === 503 && code !== 'UNEXPECTED_RESPONSE');
    return Object.assign(new UnavailableError(problem), {
      retryAfterMs: 1000 * Number(retryAfter) || 0,
      mayHaveRun: 'outcome' in problem || !isRefusal,
    });
  }
  return new (KINDS[code] ?? KINDS[status] ?? VarveError)(problem);
}
