package io.varve.client;

import java.util.List;

/**
 * The result of verifying a checkpoint.
 *
 * @param ok whether the checkpoint is unchanged since its creation
 * @param problems the corruption that was found
 * @param json the server's whole response, with the members that have no component here
 */
public record VerificationReport(boolean ok, List<String> problems, String json) {
  public VerificationReport {
    problems = List.copyOf(problems);
  }
}
