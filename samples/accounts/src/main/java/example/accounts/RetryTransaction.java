package example.accounts;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.CannotCreateTransactionException;

/** Runs a transactional method again after a conflict, or after a restart of the server. */
@Retention(RetentionPolicy.RUNTIME)
@Retryable(
    includes = TransientDataAccessException.class,
    excludes = CannotCreateTransactionException.class,
    maxRetries = 1000,
    delay = 10,
    jitter = 5,
    multiplier = 2,
    maxDelay = 500)
@interface RetryTransaction {}

@Configuration
@EnableResilientMethods
class Retries {}
