package example.accounts;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.CannotCreateTransactionException;

/** Runs a transactional method again after a conflict, or after a restart of the server. */
@Retention(RetentionPolicy.RUNTIME)
@Retryable(
    retryFor = TransientDataAccessException.class,
    noRetryFor = CannotCreateTransactionException.class,
    maxAttempts = 1000,
    backoff = @Backoff(delay = 10, multiplier = 2, maxDelay = 500, random = true))
@interface RetryTransaction {}

@Configuration
@EnableRetry
class SpringRetry {}
