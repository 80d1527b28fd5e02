package example.accounts;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.resilience.annotation.Retryable;

/** Runs a transactional method again after a conflict or an outage, for up to a minute. */
@Retention(RetentionPolicy.RUNTIME)
@Retryable(
    includes = TransientDataAccessException.class,
    maxRetries = 1000,
    timeout = 60_000,
    delay = 10,
    jitter = 5,
    multiplier = 2,
    maxDelay = 250)
@interface RetryTransaction {}
