package io.varve.spring.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a bean method that keeps a projection of the keys below a prefix. The method returns {@code
 * void}, and has one parameter of type {@link io.varve.client.watch.WatchEvent.Change}.
 *
 * <p>One instance of the application at a time gets the changes, in the order of their commits and
 * with the previous values. The method's writes through {@link io.varve.spring.VarveTemplate} are
 * committed together with the position of the listener, so each change takes effect once. Other
 * effects can be repeated. If the method throws, the change is tried again every second.
 *
 * <p>A <em>rebuild</em> calls {@link #reset}, and then passes each key as a change without a
 * previous value. It takes several commits if there are many keys. The listener rebuilds if it has
 * no position for its prefix, if the history that it needs is pruned or lost, and after a range
 * delete or a commit of more than 10,000 changes in its prefix.
 *
 * <p>All attributes but {@link #reset} accept property placeholders and Spring expressions.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface VarveChangeListener {
  /** The key that stores the position, and the name of the lock. It must be outside the prefix. */
  String name();

  /** The prefix of the keys to follow. The method must not write below it. */
  String prefix();

  /** The name of a method of the same bean, without parameters, that deletes the projection. */
  String reset();

  /**
   * Whether the listener starts automatically with the application. If false, start the listener
   * with {@link VarveListenerRegistry#start(String)}.
   */
  String autoStartup() default "true";
}
