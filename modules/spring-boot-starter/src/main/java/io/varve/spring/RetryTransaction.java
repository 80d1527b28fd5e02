package io.varve.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code @Transactional} method again if its Varve transaction has failed with a {@link
 * org.springframework.dao.TransientDataAccessException}, as after a conflict or a change of the
 * leader. The retries end after one minute. On a class, the annotation applies to all methods.
 *
 * <p>The method should have no effects outside its transaction. It is never repeated after its
 * commit, or if it has only joined the transaction of its caller; annotate that caller too.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface RetryTransaction {}
