package io.varve.client.admin;

import io.varve.client.VarveScan;
import java.util.List;

/**
 * A caller as the server knows it.
 *
 * @param author the name in the history, such as {@code user:ada@example.com}
 * @param id the identity that does not change with the name, such as {@code jwt:} and a subject
 * @param groups the groups in the caller's JWT
 * @param secrets the readable ranges whose values a tool should hide until its user asks for them
 * @param json the complete response of the server
 */
public record CallerInfo(
    String author,
    String id,
    List<String> groups,
    Rights rights,
    List<VarveScan> secrets,
    String json) {
  /**
   * What a caller may do. The ranges are sorted, and do not overlap.
   *
   * @param service those of {@code observe}, {@code operate} and {@code administer} that are
   *     allowed
   */
  public record Rights(List<VarveScan> read, List<VarveScan> write, List<String> service) {}
}
