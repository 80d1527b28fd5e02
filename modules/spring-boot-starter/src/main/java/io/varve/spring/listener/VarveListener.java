package io.varve.spring.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Marks a bean method as the handler for the jobs of one or more queues.
 *
 * <p>If the method returns normally, the job is acknowledged. By default, the method's writes
 * through {@link io.varve.spring.VarveTemplate} are committed in the same transaction as the
 * acknowledgment. If the method throws, these writes are discarded, and the job is delivered again
 * after a delay or, after its last attempt, becomes a dead letter. A failure that is caused by a
 * transaction conflict or an outage of Varve does not count as an attempt.
 *
 * <p>The method must return {@code void}. It may have one parameter for the value of the job and
 * one parameter of type {@link io.varve.client.queue.QueueJob}, in any order. The value is
 * converted from JSON, unless the parameter is a {@code String}, a {@code byte[]} or a {@link
 * io.varve.client.VarveValue}. If the value cannot be converted, the job becomes a dead letter
 * immediately.
 *
 * <p>The method can be called more than once for the same job, and can run in several threads at
 * the same time. Every attribute of this annotation accepts property placeholders, such as {@code
 * ${mail.threads:4}}, and Spring expressions.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface VarveListener {
  /** An alias for {@link #queues}. */
  @AliasFor("queues")
  String[] value() default {};

  /**
   * The names of the queues, such as {@code queues/mail}. A property may list several, with commas.
   */
  @AliasFor("value")
  String[] queues() default {};

  /** The number of threads in this process that handle the jobs of each queue. */
  String concurrency() default "1";

  /** The number of failures after which a job becomes a dead letter. */
  String attempts() default "10";

  /**
   * The delay before a job is delivered again after its first failure. The delay doubles with each
   * further failure.
   */
  String firstDelay() default "1s";

  /** The upper limit for the delay after a failure. */
  String longestDelay() default "5m";

  /**
   * How long a job stays reserved after this process has crashed. The lease does not limit how long
   * the method may run, because the client renews the lease in the background.
   */
  String lease() default "15s";

  /**
   * Whether the method runs in a Varve transaction that also contains the acknowledgment of the
   * job. If false, each write commits immediately, and the job is acknowledged after the method has
   * returned.
   */
  String transactional() default "true";

  /**
   * Whether the listener starts automatically with the application. If false, start the listener
   * with {@link VarveListenerRegistry#start(String)}.
   */
  String autoStartup() default "true";
}
