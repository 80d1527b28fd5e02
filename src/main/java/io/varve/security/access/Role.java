package io.varve.security.access;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A named set of actions. A role applies either to keys or to the service, never to both. */
public enum Role {
  /** Reads keys. */
  READER,
  /** Reads and writes keys. */
  WRITER,
  /** Runs the maintenance, and reads status and metrics. */
  OPERATOR,
  /** Administers the service and runs its maintenance, but cannot read keys through the API. */
  ADMIN,
  /** Reads status and metrics. */
  METRICS;

  /** Returns the role of this name, in lower case as {@link #text} gives it, or null. */
  public static @Nullable Role of(String name) {
    for (Role role : values()) {
      if (role.text().equals(name)) {
        return role;
      }
    }
    return null;
  }

  /** The name of the role in settings and claims. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether the role applies to keys, so that a grant can limit the role to some keys. */
  public boolean appliesToKeys() {
    return this == READER || this == WRITER;
  }

  boolean includes(Action action) {
    return switch (this) {
      case READER -> action == Action.READ;
      case WRITER -> action == Action.READ || action == Action.WRITE;
      case OPERATOR -> action == Action.OPERATE || action == Action.OBSERVE;
      case ADMIN -> action == Action.ADMINISTER || OPERATOR.includes(action);
      case METRICS -> action == Action.OBSERVE;
    };
  }
}
