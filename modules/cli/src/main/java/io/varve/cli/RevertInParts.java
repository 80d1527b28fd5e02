package io.varve.cli;

import io.varve.client.ForbiddenException;
import io.varve.client.Revert;
import io.varve.client.RevertResult;
import io.varve.client.Scan;
import io.varve.client.StorePoint;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one revert that may be larger than a transaction: it reverts the keys of the diff in order,
 * each part as a range of its own.
 */
final class RevertInParts {
  /** Half of what a transaction takes by default. A part that is refused is split. */
  private static final int PART_KEYS = 5_000;

  /** Short, since a command that is killed cannot release its hold. */
  private static final Duration HOLD_TTL = Duration.ofMinutes(10);

  private final VarveClient client;
  private final ShellEnvironment shell;
  private final Function<Revert, RevertResult> send;

  private @Nullable String holdId;
  private long renewedNanos;

  /** The sum of the parts so far. */
  private RevertResult done = new RevertResult(0, 0, 0, 0, 0, 0, false);

  /** Creates a revert whose requests go through {@code send}, which may guard them. */
  RevertInParts(VarveClient client, ShellEnvironment shell, Function<Revert, RevertResult> send) {
    this.client = client;
    this.shell = shell;
    this.send = send;
  }

  /** Returns the sum of all parts, with the revision of the last one. */
  RevertResult run(Revert revert) {
    RevertResult plan = send.apply(revert.asDryRun());
    StorePoint target = StorePoint.of(plan.revertedTo());
    Scan range = revert.range();
    if (!plan.tooLarge()) {
      return send.apply(new Revert(range, target, false));
    }
    shell
        .err()
        .println("Reverting in several commits. This is not atomic: readers see it half done.");
    done = new RevertResult(plan.revision(), plan.revertedTo(), 0, 0, 0, 0, false);
    hold(plan.revertedTo());
    try (Stream<VarveKey> keys =
        client.diffKeys(range == null ? Scan.all() : range, target, null)) {
      revertAll(keys.iterator());
      return done;
    } catch (RuntimeException e) {
      shell
          .err()
          .println(
              "The revert stopped after %s keys. To finish it, run it again with --revision %s."
                  .formatted(keys(done), plan.revertedTo()));
      throw e;
    } finally {
      release();
    }
  }

  private static long keys(RevertResult result) {
    return result.added() + result.changed() + result.removed();
  }

  private void revertAll(Iterator<VarveKey> keys) {
    try (ProgressMeter progress = new ProgressMeter(shell)) {
      List<VarveKey> part = new ArrayList<>();
      while (keys.hasNext()) {
        part.add(keys.next());
        if (part.size() == PART_KEYS || !keys.hasNext()) {
          revert(part);
          progress.add(part.size());
          part.clear();
        }
      }
    }
  }

  private void revert(List<VarveKey> keys) {
    renewHold();
    byte[] last = keys.getLast().bytes();
    Scan range = Scan.range(keys.getFirst(), VarveKey.of(Arrays.copyOf(last, last.length + 1)));
    try {
      add(send.apply(Revert.of(range, StorePoint.of(done.revertedTo()))));
    } catch (VarveException e) {
      if (!e.code().equals("TRANSACTION_TOO_LARGE") || keys.size() == 1) {
        throw e;
      }
      revert(keys.subList(0, keys.size() / 2));
      revert(keys.subList(keys.size() / 2, keys.size()));
    }
  }

  private void add(RevertResult part) {
    done =
        new RevertResult(
            part.revision(),
            part.revertedTo(),
            done.added() + part.added(),
            done.changed() + part.changed(),
            done.removed() + part.removed(),
            done.bytes() + part.bytes(),
            false);
  }

  private void hold(long revision) {
    try {
      holdId = client.admin().createHold(HOLD_TTL, revision, "revert in parts").id();
      renewedNanos = System.nanoTime();
    } catch (ForbiddenException _) {
      shell
          .err()
          .println(
              "Cannot hold revision %s without the role operator; the revert stops if it is pruned."
                  .formatted(revision));
    }
  }

  private void renewHold() {
    if (holdId != null && System.nanoTime() - renewedNanos > HOLD_TTL.toNanos() / 10) {
      var _ = client.admin().renewHold(holdId, HOLD_TTL);
      renewedNanos = System.nanoTime();
    }
  }

  private void release() {
    try {
      if (holdId != null) {
        client.admin().releaseHold(holdId);
      }
    } catch (VarveException e) {
      shell
          .err()
          .println(
              "Cannot release hold %s (%s); it expires within %s minutes."
                  .formatted(holdId, e.code(), HOLD_TTL.toMinutes()));
    }
  }
}
