package io.varve.cli.release;

import io.varve.cli.output.CommandException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a write waits for its verdict. */
public final class RolloutOptions {
  @Option(names = "--wait", description = "Wait until the running instances have answered.")
  boolean waits;

  @Option(
      names = "--judge",
      paramLabel = "CALLER",
      description =
          "Count the reports of this caller, such as token:accounts. Required with authentication;"
              + " may be repeated.")
  List<String> judges = new ArrayList<>();

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description = "Run this shell command afterwards. If it fails, the change is rejected.")
  @Nullable String check;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "How long to wait for the instances, and for the check (default: 60s).")
  Duration timeout = Duration.ofMinutes(1);

  @Option(
      names = "--revert-if-rejected",
      description = "Undo the commit if an instance or the check rejects it.")
  boolean reverts;

  @Option(
      names = "--move-tag",
      paramLabel = "NAME",
      description = "After a success, move this tag to the new state, such as a fallback tag.")
  @Nullable String movedTag;

  /**
   * Ends the command if the options contradict each other. Returns whether anything judges the
   * write.
   */
  public boolean check() {
    boolean isJudged = waits || check != null;
    if (!isJudged && (reverts || movedTag != null)) {
      throw CommandException.usage("--revert-if-rejected and --move-tag need --wait or --check.");
    } else if (!waits && !judges.isEmpty()) {
      throw CommandException.usage("--judge needs --wait.");
    }
    return isJudged;
  }
}
