package io.varve.security.access;

import java.util.Locale;

/** An action that callers may be allowed on a range of keys, or on the service as a whole. */
public enum Action {
  /** Read keys: values, versions, and whether they exist. */
  READ,
  /**
   * Write and delete keys. The response to a write reveals what was stored, so writers may read
   * too.
   */
  WRITE,
  /** Run the maintenance: flush, compact, create checkpoints. Applies to the service as a whole. */
  OPERATE,
  /**
   * Run operations that may lose or disclose data, such as a restore or adding a node. Applies to
   * the service as a whole.
   */
  ADMINISTER,
  /** Read status and metrics. Applies to the service as a whole. */
  OBSERVE;

  private final String verb = name().toLowerCase(Locale.ROOT);

  /** The verb for messages and the audit log. */
  public String verb() {
    return verb;
  }
}
