package io.varve.web.request;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares which node of a cluster runs a controller method, or the methods of a controller.
 * Without this annotation, the leader does.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ServedBy {
  /** The node that runs the method. */
  Node value() default Node.LEADER;

  /** How a request is passed to the leader. */
  Forwarding forwarding() default Forwarding.SHARED;

  /** A node is current if it has every write that was acknowledged before the request. */
  enum Node {
    /** The leader, to which any other node forwards the request. */
    LEADER,
    /** The leader. Other nodes refuse, because they cannot forward the connection. */
    LEADER_DIRECTLY,
    /** The node that was called if it is current, and otherwise the leader. */
    ANY_CURRENT,
    /** The node that was called, once it is current. */
    LOCAL_CURRENT,
    /** The node that was called, in any state. */
    LOCAL
  }

  /** The ways to forward a request. */
  enum Forwarding {
    /**
     * A {@link DataCall} with a short body shares a stream with other calls. Otherwise as SEPARATE.
     */
    SHARED,
    /** An HTTP request of its own, which ends within seconds. */
    SEPARATE,
    /** An HTTP request of its own, which may wait for a lock or a job. */
    WAITING,
    /** An HTTP request of its own, which may scan, load or copy the whole store. */
    LONG
  }
}
