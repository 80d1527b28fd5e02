package io.varve.web.openapi;

import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.api.ErrorCode;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Documents a write that supports {@code Idempotency-Key}, so it commits once however often it is
 * sent. The server retries the write after a conflict. Its commit records a {@code Varve-Message}.
 */
@Parameter(
    name = "Idempotency-Key",
    in = ParameterIn.HEADER,
    description =
        "A unique name for this request. If the request is repeated with the same"
            + " key within 24 hours, it is not applied again, and the server repeats"
            + " the first response, with `Idempotency-Replayed: true`.",
    schema = @Schema(type = "string", minLength = 1, maxLength = 128, pattern = "^[\\x21-\\x7E]+$"),
    example = "order-4711")
// For client libraries only; see docs/reference/client-protocol.md.
@Parameter(name = "Varve-Call-Id", in = ParameterIn.HEADER, hidden = true)
@ApiParams.Message
@ApiResponseHeaders("Idempotency-Replayed")
@ApiErrors({
  ErrorCode.TRANSACTION_CONFLICT,
  ErrorCode.TRANSACTION_EXPIRED,
  ErrorCode.TRANSACTION_TOO_LARGE,
  ErrorCode.TOO_MANY_TRANSACTIONS,
  ErrorCode.WRITE_STALL,
  ErrorCode.DISK_FULL,
  ErrorCode.RANGE_IS_MIRRORED,
  ErrorCode.RANGE_IS_RESERVED,
  ErrorCode.REQUEST_TOO_LARGE,
  ErrorCode.IDEMPOTENCY_IN_PROGRESS,
  ErrorCode.IDEMPOTENCY_KEY_REUSED,
  ErrorCode.RESPONSE_EXPIRED
})
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Idempotent {}
