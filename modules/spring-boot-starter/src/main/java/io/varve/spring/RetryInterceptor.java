package io.varve.spring;

import io.varve.client.RetryPolicy;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.core.Ordered;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.TransientDataAccessException;

/**
 * Implements {@link RetryTransaction}. Spring's own retries are not used, because Spring Boot 3.5
 * lacks them, and because they cannot tell whether the transaction has committed.
 */
final class RetryInterceptor implements MethodInterceptor {
  /** Outside every transaction advice, but inside the advice that exposes the invocation. */
  private static final int ORDER = Ordered.HIGHEST_PRECEDENCE + 2;

  private static final ThreadLocal<@Nullable Attempt> CURRENT = new ThreadLocal<>();

  /** One call of the method. */
  private static final class Attempt {
    /** The last transaction that the call has begun while all earlier ones had failed. */
    private @Nullable BoundTransaction transaction;

    boolean hasFailedTransaction() {
      return transaction != null && transaction.hasFailed();
    }
  }

  private RetryInterceptor() {}

  static Advisor advisor() {
    Pointcut onMethod = new AnnotationMatchingPointcut(null, RetryTransaction.class, true);
    Pointcut onClass = new AnnotationMatchingPointcut(RetryTransaction.class, true);
    var advisor =
        new DefaultPointcutAdvisor(
            new ComposablePointcut(onMethod).union(onClass), new RetryInterceptor());
    advisor.setOrder(ORDER);
    return advisor;
  }

  static void noteBegun(BoundTransaction transaction) {
    Attempt attempt = CURRENT.get();
    if (attempt != null && (attempt.transaction == null || attempt.hasFailedTransaction())) {
      attempt.transaction = transaction;
    }
  }

  @Override
  public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    Attempt outer = CURRENT.get();
    long deadlineNanos = System.nanoTime() + RetryPolicy.CONFLICTS.totalTime().toNanos();
    try {
      while (true) {
        var attempt = new Attempt();
        CURRENT.set(attempt);
        try {
          return ((ProxyMethodInvocation) invocation).invocableClone().proceed();
        } catch (TransientDataAccessException e) {
          if (!attempt.hasFailedTransaction() || System.nanoTime() - deadlineNanos > 0) {
            throw e;
          }
          pause(e);
        }
      }
    } finally {
      CURRENT.set(outer);
    }
  }

  private static void pause(TransientDataAccessException failure) {
    boolean isConflict = failure instanceof OptimisticLockingFailureException;
    try {
      TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(isConflict ? 4 : 500) + 1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure;
    }
  }
}
