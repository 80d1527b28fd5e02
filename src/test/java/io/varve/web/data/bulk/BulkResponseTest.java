package io.varve.web.data.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.model.Revision;
import io.varve.model.TransactionErrors;
import io.varve.txn.bulk.AdaptiveBatchChunk;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.problem.ProblemJson;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.RestCall;
import java.io.IOException;
import java.io.UnsupportedEncodingException;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests for {@link BulkResponse}. */
@Timeout(60)
final class BulkResponseTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final ProblemJson PROBLEM =
      ProblemWriter.body(
          RestCall.of(new MockHttpServletRequest(), new MockHttpServletResponse()),
          TransactionErrors.unknownOutcome(null));

  private final MockHttpServletResponse response = new MockHttpServletResponse();

  private BulkResponse begin() throws IOException {
    var progress =
        new BulkResponse(
            new NdjsonOutput(
                response,
                JSON.writer()
                    .withoutFeatures(
                        StreamWriteFeature.AUTO_CLOSE_TARGET,
                        StreamWriteFeature.FLUSH_PASSED_TO_STREAM)));
    progress.start();
    return progress;
  }

  private static AdaptiveBatchChunk chunk(int number, long entries, Supplier<Revision> revision) {
    return new AdaptiveBatchChunk(number, entries, 1000.4, 0.123456, revision);
  }

  private static Supplier<Revision> at(long revision) {
    return () -> new Revision(revision);
  }

  private String body() throws UnsupportedEncodingException {
    return response.getContentAsString();
  }

  @Test
  void line_isWrittenOnceItsChunkIsCommitted() throws Exception {
    CountDownLatch committed = new CountDownLatch(1);
    try (BulkResponse progress = begin()) {
      assertThat(response.isCommitted()).isTrue();
      progress.add(
          chunk(
              1,
              10,
              () -> {
                awaitQuietly(committed);
                return new Revision(7);
              }));
      assertThat(body()).isEmpty();
      committed.countDown();
      await()
          .until(
              () ->
                  body()
                      .equals(
                          "{\"chunk\":1,\"operations\":10,\"revision\":7,\"opsPerSecond\":1000,"
                              + "\"rsd\":0.1235}\n"));
    }
  }

  /** Who sends all of a load before it reads must find the lines in the buffers on the way. */
  @Test
  void lines_ofLongLoad_areFew() throws Exception {
    int all = 1_000_000;
    BulkResponse response = begin();
    try (response) {
      for (int number = 1; number <= all; number++) {
        response.add(chunk(number, 1, at(number)));
      }
    }
    String[] lines = body().split("\n", -1);
    assertThat(lines.length).isLessThan(400);
    for (int i = 0; i < BulkResponse.SINGLE_LINES / 2; i++) {
      assertThat(JSON.readTree(lines[i]).get("operations").asLong()).isEqualTo(1);
    }
    long operations = 0;
    for (String line : lines) {
      operations += line.isEmpty() ? 0 : JSON.readTree(line).get("operations").asLong();
    }
    assertThat(operations).isEqualTo(all);
  }

  /** While lines cannot be sent, two become one, and the operations still add up. */
  @Test
  void lines_thatWait_areBounded() throws Exception {
    int all = 10 * BulkResponse.MAX_WAITING;
    CountDownLatch stuck = new CountDownLatch(1);
    BulkResponse response = begin();
    try (response) {
      response.add(
          chunk(
              1,
              1,
              () -> {
                awaitQuietly(stuck);
                return new Revision(1);
              }));
      for (int number = 2; number <= all; number++) {
        response.add(chunk(number, number, at(number)));
      }
      stuck.countDown();
    }
    String[] lines = body().split("\n", -1);
    assertThat(lines.length).isLessThanOrEqualTo(BulkResponse.MAX_WAITING + 2);
    long operations = 0;
    long last = 0;
    for (String line : lines) {
      if (!line.isEmpty()) {
        JsonNode chunk = JSON.readTree(line);
        operations += chunk.get("operations").asLong();
        assertThat(chunk.get("revision").asLong()).isGreaterThan(last);
        last = chunk.get("revision").asLong();
        assertThat(chunk.get("chunk").asLong()).isEqualTo(last);
      }
    }
    assertThat(operations).isEqualTo(all * (all + 1L) / 2);
    assertThat(last).isEqualTo(all);
    response.writeProblem(PROBLEM);
    assertThat(body())
        .endsWith(
            "{\"done\":false,\"operations\":"
                + operations
                + ",\"chunks\":"
                + all
                + ",\"revision\":"
                + all
                + ",\"problem\":"
                + JSON.writeValueAsString(PROBLEM)
                + "}\n");
  }

  @Test
  void chunk_withUnknownOutcome_isNotCounted() throws Exception {
    BulkResponse response = begin();
    try (response) {
      response.add(chunk(1, 5, at(3)));
      response.add(
          chunk(
              2,
              5,
              () -> {
                throw TransactionErrors.unknownOutcome(null);
              }));
    }
    assertThat(response.failure()).isNotNull();
    assertThat(response.failure().context()).containsEntry("outcome", "unknown");
    response.writeProblem(PROBLEM);
    assertThat(body())
        .endsWith(
            "{\"done\":false,\"operations\":5,\"chunks\":1,\"revision\":3,\"problem\":"
                + JSON.writeValueAsString(PROBLEM)
                + "}\n");
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
