package io.varve.client.admin;

import java.util.List;

/**
 * The result of verifying a checkpoint.
 *
 * @param ok whether the files of the checkpoint are unchanged since the checkpoint was created
 * @param problems descriptions of the corruption that was found
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record VerificationReport(boolean ok, List<String> problems, String json) {
  public VerificationReport {
    problems = List.copyOf(problems);
  }
}
