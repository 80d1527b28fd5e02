package io.varve.kubernetes;

import java.time.Duration;
import java.time.Instant;

/**
 * One write of the {@link WriterProgram}.
 *
 * @param waited the time from the start of the first attempt to the end of the last
 * @param status the status of the last attempt; 0 if it got no response
 * @param problems the distinct errors of the failed attempts
 */
record Write(
    String key, Instant begin, Duration waited, int status, int failedAttempts, String problems) {

  static Write parse(String line) {
    String[] fields = line.split(" ", 6);
    return new Write(
        fields[0],
        Instant.parse(fields[1]),
        Duration.parse(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]),
        fields[5]);
  }

  boolean isAcknowledged() {
    return status == 201;
  }
}
