package io.varve.client.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who has access to a node.
 *
 * @param error the mistake in the node's settings files, or null
 */
public record AccessInfo(List<Entry> entries, @Nullable String error) {
  /**
   * A grant or a token.
   *
   * @param members the callers, such as "group payments"
   * @param json this entry in the response of the server
   */
  public record Entry(
      String name,
      List<String> members,
      CallerInfo.Rights rights,
      @Nullable Instant expiresAt,
      String json) {}
}
