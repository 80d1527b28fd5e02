package io.varve.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.clock.StoreClock;
import io.varve.cluster.model.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class ClockSkewCheckTest {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  private volatile Instant system = START;
  private final StoreClock clock = new StoreClock(() -> system, () -> 0);
  private final ClockSkewCheck check =
      new ClockSkewCheck("0", clock, ClockSkewCheckTest::noResponse);

  /**
   * Times are seconds ahead of the store's clock here; "-" is a node that does not respond. A
   * majority has confirmed the clock here before.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          all agree                              | 0    | 0 0         | true  | 0
          another node is wrong                  | 0    | -900 0      | true  | 0
          the system clock here has stepped      | 900  | 0 0         | true  | 0
          all system clocks step, one restarts   | 900  | 900 0       | true  | 0
          all system clocks step, most restart   | 900  | 900 900     | true  | 900
          started with a clock that is ahead     | 0    | -900 -900   | false | 0
          started with a clock that is behind    | 0    | 900 900     | false | 0
          started wrong, and corrected           | -900 | -902 -899   | true  | -900
          started wrong, and wrong in a new way  | -500 | -900 -900   | false | 0
          suspended                              | 900  | 900 -       | true  | 900
          suspended for a moment                 | 5    | 5 5         | true  | 5
          a small step that others do not have   | 5    | 2 2         | true  | 0
          two were suspended                     | 900  | 900 300     | true  | 900
          no majority, and this clock is later   | 0    | -900 -      | true  | 0
          no majority, and this clock is earlier | 0    | 900 -       | true  | 0
          no node responds                       | 900  | - -         | true  | 0
          two of five are no majority            | 900  | 900 0 - -   | true  | 0
          three of five are a majority           | 900  | 900 900 0 - | true  | 900
          """)
  void mayLead_followsTheMajority(
      String story, long systemAhead, String othersAhead, boolean mayLead, long step) {
    check.update(3, List.of(0L, 0L));
    system = START.plusSeconds(systemAhead);
    String[] others = othersAhead.split(" ", -1);
    List<Long> aheadMs =
        Stream.of(others)
            .filter(each -> !each.equals("-"))
            .map(each -> Long.parseLong(each) * 1_000)
            .toList();
    assertThat(check.mayLead(members(others.length + 1), aheadMs)).as(story).isEqualTo(mayLead);
    assertThat(check.isSkewed()).isEqualTo(!mayLead);
    assertThat(clock.instant()).isEqualTo(START.plusSeconds(step));
  }

  @ParameterizedTest
  @ValueSource(longs = {-3_600_000, 3_600_000})
  void mayLead_inATie_needsAMajorityThatHasConfirmedTheClock(long aheadMs) {
    assertThat(check.mayLead(members(3), List.of(aheadMs))).as("just started").isFalse();
    assertThat(check.mayLead(members(3), List.of(aheadMs, 0L))).isTrue();
    assertThat(check.mayLead(members(3), List.of(aheadMs))).as("confirmed").isTrue();
    assertThat(check.mayLead(members(3), List.of(aheadMs, aheadMs))).isFalse();
    assertThat(check.mayLead(members(3), List.of(aheadMs))).as("outvoted since").isFalse();
  }

  @Test
  void mayLead_withoutHandshakes_asksNoMoreThanAMajority() {
    var silent = new CompletableFuture<Long>();
    var asking =
        new ClockSkewCheck("0", clock, node -> node.id().equals("1") ? silent.join() : -900_000);
    assertThat(asking.mayLead(members(3), List.of())).isFalse();
    silent.complete(0L);
  }

  @Test
  void mayLead_withoutResponses_keepsTheLastResult() {
    check.update(3, List.of(900_000L, 900_000L));
    assertThat(check.mayLead(members(3), List.of())).isFalse();
  }

  @Test
  void mayLead_aloneFollowsNoStep() {
    system = START.plusSeconds(900);
    assertThat(check.mayLead(members(1), List.of())).isTrue();
    assertThat(clock.instant()).isEqualTo(START);
  }

  @Test
  void update_ignoresHandshakesFromBeforeItsStep() {
    system = START.plusSeconds(900);
    check.update(3, List.of(900_000L, 900_000L));
    check.update(3, List.of(900_000L, 900_000L));
    assertThat(check.isSkewed()).isFalse();
  }

  private static long noResponse(Member node) throws IOException {
    throw new IOException("no response from " + node.id());
  }

  private static List<Member> members(int count) {
    var address = InetSocketAddress.createUnresolved("localhost", 1);
    return IntStream.range(0, count)
        .mapToObj(id -> new Member(String.valueOf(id), address, "localhost:1"))
        .toList();
  }
}
