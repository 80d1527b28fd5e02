package io.varve.cli;

import io.varve.cli.output.ExitCode;
import io.varve.client.ForbiddenException;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.MissingHistoryPolicy;
import io.varve.client.history.RevertResult;
import io.varve.client.history.VarveRevert;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a revert that may be too large for one transaction. The differing keys are divided into
 * consecutive ranges, called parts, and each part is reverted in its own commit. Together the parts
 * cover the whole range, so {@code --if-unchanged-since} checks every key when its part is
 * reverted.
 */
final class RevertInParts {
  /**
   * The number of keys in a part, which is half of the default limit for a transaction. A part that
   * the server refuses as too large is split.
   */
  private static final int PART_KEYS = 5_000;

  /**
   * The time to live of the hold. It is short, because a command that is killed cannot release its
   * hold.
   */
  private static final Duration HOLD_TTL = Duration.ofMinutes(10);

  private final VarveClient client;
  private final ShellEnvironment shell;
  private final Function<VarveRevert, RevertResult> send;

  private final boolean isGuarded;

  // The lock of this object guards these three fields, because a shutdown hook may end the revert.
  private @Nullable String holdId;
  private long renewedNanos;
  private boolean hasEnded;

  /** The sum of the parts so far. */
  private volatile RevertResult done =
      new RevertResult(0, 0, 0, 0, 0, 0, false, 0, false, List.of(), RevertResult.LeftOut.NOTHING);

  /**
   * Creates a revert that makes its requests through {@code send}. If {@code isGuarded} is true,
   * that function adds the condition {@code --if-unchanged-since}.
   */
  RevertInParts(
      VarveClient client,
      ShellEnvironment shell,
      Function<VarveRevert, RevertResult> send,
      boolean isGuarded) {
    this.client = client;
    this.shell = shell;
    this.send = send;
    this.isGuarded = isGuarded;
  }

  /** Runs the revert, and returns the totals of all parts, with the revision of the last part. */
  RevertResult run(VarveRevert revert) {
    RevertResult plan = send.apply(revert.asDryRun());
    HistoryPoint target = HistoryPoint.of(plan.revertedTo());
    VarveScan range = revert.range();
    if (!plan.tooLarge()) {
      return send.apply(new VarveRevert(range, target, false));
    }
    shell.tell(
        "Reverting in several commits. This is not atomic: readers can see a partly"
            + " reverted range.");
    done =
        new RevertResult(
            plan.revision(),
            plan.revertedTo(),
            0,
            0,
            0,
            0,
            false,
            0,
            false,
            List.of(),
            plan.leftOut());
    Thread onSignal = new Thread(() -> end(true), "revert-interrupted");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      if (!(revert.target() instanceof HistoryPoint.AtTag)) {
        hold(plan.revertedTo());
      }
      revertAll(range == null ? VarveScan.all() : range, target);
      return done;
    } catch (RuntimeException e) {
      end(done.keys() > 0 || ExitCode.of(e) == ExitCode.UNAVAILABLE); // else nothing was written
      throw e;
    } finally {
      end(false);
      removeHook(onSignal);
    }
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The process is ending, and the hook has nothing left to do.
    }
  }

  /**
   * Releases the hold and, if the revert may be half done, prints how to finish the revert. Only
   * the first call has an effect.
   */
  private synchronized void end(boolean isHalfDone) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    if (isHalfDone) {
      shell.tell(
          "The revert stopped after at least %s keys. To finish it, run it again with --revision %s%s."
              .formatted(
                  done.keys(),
                  done.revertedTo(),
                  isGuarded ? " and without --if-unchanged-since" : ""));
    }
    release();
  }

  private void revertAll(VarveScan range, HistoryPoint target) {
    VarveKey prefix = range.prefix();
    VarveKey start = prefix == null ? range.start() : prefix;
    VarveKey end = range.upperBound();
    try (Stream<VarveKey> differing =
            client.diffKeys(range, target, null, MissingHistoryPolicy.SKIP);
        ProgressMeter progress = new ProgressMeter(shell)) {
      Iterator<VarveKey> keys = differing.iterator();
      List<VarveKey> part = new ArrayList<>();
      while (keys.hasNext()) {
        VarveKey next = keys.next();
        if (part.size() == PART_KEYS) {
          revert(start, next, part);
          progress.add(part.size());
          part.clear();
          start = next;
        }
        part.add(next);
      }
      revert(start, end, part);
      progress.add(part.size());
    }
  }

  /**
   * Reverts a range. If the range is too large for one transaction, it is split in the middle of
   * its differing {@code keys}.
   */
  private void revert(@Nullable VarveKey start, @Nullable VarveKey end, List<VarveKey> keys) {
    renewHold();
    VarveScan range = start == null && end == null ? null : VarveScan.range(start, end);
    try {
      add(send.apply(new VarveRevert(range, HistoryPoint.of(done.revertedTo()), false)));
    } catch (VarveException e) {
      if (!e.code().equals("TRANSACTION_TOO_LARGE") || keys.size() <= 1) {
        throw e;
      }
      int half = keys.size() / 2;
      revert(start, keys.get(half), keys.subList(0, half));
      revert(keys.get(half), end, keys.subList(half, keys.size()));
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
            done.leftAlone() + part.leftAlone(),
            done.jobsLeftAlone() || part.jobsLeftAlone(),
            done.bytes() + part.bytes(),
            false,
            List.of(),
            done.leftOut());
  }

  private synchronized void hold(long revision) {
    if (hasEnded) {
      return;
    }
    try {
      holdId = client.admin().createHold(HOLD_TTL, revision, "revert in parts").id();
      renewedNanos = System.nanoTime();
    } catch (VarveException e) {
      if (!(e instanceof ForbiddenException) && !e.code().equals("REVISION_PRUNED")) {
        throw e;
      }
      shell.tell(
          ("Cannot hold revision %s %s; the revert stops if that" + " revision is pruned.")
              .formatted(
                  revision,
                  e instanceof ForbiddenException ? "without the role operator" : "on all nodes"));
    }
  }

  private synchronized void renewHold() {
    if (!hasEnded && holdId != null && System.nanoTime() - renewedNanos > HOLD_TTL.toNanos() / 10) {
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
      shell.tell(
          "Cannot release hold %s (%s); it expires within %s minutes."
              .formatted(holdId, e.code(), HOLD_TTL.toMinutes()));
    }
  }
}
