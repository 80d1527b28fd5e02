package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.watch.WatchEvent;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks the fenced writes of {@link LockProgram}, in the order of their commits: the holders take
 * turns, their tokens rise, and a holder that was refused never writes again.
 */
final class LockHistory {
  private final Set<String> refused = new HashSet<>();
  private String holder = "0 none";
  private int writesOfHolder = LockProgram.WRITES;
  private int acquisitions;
  private int takeovers;

  void add(WatchEvent.Commit commit) {
    for (WatchEvent.Change change : commit.changes()) {
      String stamp = change.value().map(VarveValue::text).orElse("");
      if (change.key().text().startsWith(LockProgram.ACCEPTED)) {
        written(stamp);
      } else if (change.key().text().startsWith(LockProgram.REFUSED)) {
        refused.add(stamp);
      }
    }
  }

  private void written(String stamp) {
    assertThat(refused).doesNotContain(stamp);
    if (!stamp.equals(holder)) {
      assertThat(token(stamp)).as("the token after %s", holder).isGreaterThan(token(holder));
      acquisitions++;
      takeovers += writesOfHolder < LockProgram.WRITES ? 1 : 0;
      holder = stamp;
      writesOfHolder = 0;
    }
    writesOfHolder++;
  }

  static long token(String stamp) {
    return Long.parseLong(stamp.substring(0, stamp.indexOf(' ')));
  }

  /** Returns how many holders lost the lock before their last write. */
  int takeovers() {
    return takeovers;
  }

  int refused() {
    return refused.size();
  }

  @Override
  public String toString() {
    return "%s acquisitions, %s after an expiry; %s holders were refused"
        .formatted(acquisitions, takeovers, refused());
  }
}
