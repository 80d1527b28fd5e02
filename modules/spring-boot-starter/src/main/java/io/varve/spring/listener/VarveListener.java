package io.varve.spring.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Makes a method of a bean handle the jobs of a queue. If the method returns, the job is
 * acknowledged, and the method's writes through {@link io.varve.spring.VarveTemplate} commit with
 * that acknowledgment. If it throws, these writes are discarded, and the job returns after a delay
 * or becomes a dead letter. A conflict or an outage of Varve uses up no attempt.
 *
 * <p>The method returns {@code void}. It may take the value of the job, and the {@link
 * io.varve.client.QueueJob}, in any order. The value is read as JSON, unless its parameter is a
 * {@code String}, a {@code byte[]} or a {@link io.varve.client.VarveValue}. A value that does not
 * fit becomes a dead letter at once.
 *
 * <p>A method can run more than once for a job, and in several threads at once. Every attribute
 * takes placeholders and expressions, such as {@code ${mail.threads:4}}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface VarveListener {
  /** An alias for {@link #queues}. */
  @AliasFor("queues")
  String[] value() default {};

  /** The names of the queues, such as {@code queues/mail}. */
  @AliasFor("value")
  String[] queues() default {};

  /** The number of threads for each queue in this process. */
  String concurrency() default "1";

  /** The number of failures after which a job becomes a dead letter. */
  String attempts() default "10";

  /** The delay after the first failure of a job. It doubles with each further failure. */
  String firstDelay() default "1s";

  /** The longest delay after a failure. */
  String longestDelay() default "5m";

  /** How long a job waits after this process has died. It is renewed while the method runs. */
  String lease() default "15s";

  /**
   * Whether the method runs in a transaction of Varve, which includes the acknowledgment. Otherwise
   * each write commits by itself, and the job is acknowledged afterwards.
   */
  String transactional() default "true";

  /**
   * Whether the listener starts with the application; see {@link
   * VarveListenerRegistry#start(String)}.
   */
  String autoStartup() default "true";
}
