package io.varve.faults;

import io.varve.faults.cluster.Sandbox;
import io.varve.faults.powercut.PowerCutPlan;
import io.varve.faults.powercut.PowerCutPlan.Control;
import io.varve.faults.powercut.PowerCutPlan.FileSystem;
import io.varve.faults.powercut.PowerCutPlan.Level;
import io.varve.faults.powercut.PowerCutReport;
import io.varve.faults.powercut.PowerCutRun;
import io.varve.testing.OverrideClassPath;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Cuts the power of a server or a cluster, and checks what survives. */
@CommandLine.Command(
    name = "power-cuts",
    description = {
      "Cuts the power of a server on a real file system, starts it again, and checks that it has"
          + " what it promised. See modules/fault-tests/README.md.",
      "",
      "Needs root on Linux, and runs in namespaces of its own. The disks exist only in memory."
    },
    exitCodeList = {"0:PASS: nothing promised was lost", "1:FAIL", "2:wrong arguments"})
final class PowerCutsCommand extends FaultCommand {

  @Option(
      names = "--jar",
      required = true,
      paramLabel = "FILE",
      description = "The jar of the service.")
  private Path jar;

  @Option(names = "--file-system", paramLabel = "NAME", description = "${COMPLETION-CANDIDATES}.")
  private FileSystem fileSystem = FileSystem.EXT4;

  @Option(names = "--durability", paramLabel = "LEVEL", description = "${COMPLETION-CANDIDATES}.")
  private Level durability = Level.COMMIT;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "1, or 3 for a cluster whose nodes lose power together.")
  private int nodes = 1;

  @Option(names = "--cuts", paramLabel = "N", description = "The run ends after so many.")
  private int cuts = 20;

  @Option(names = "--minutes", paramLabel = "N", description = "Or after this time.")
  private int minutes = 600;

  @Option(
      names = "--control",
      paramLabel = "NAME",
      description = "A defect with which the run must fail: ${COMPLETION-CANDIDATES}.")
  private Control control;

  PowerCutsCommand() {
    super("power-cuts");
  }

  @Override
  public Integer call() throws IOException {
    PowerCutPlan plan = plan();
    if (!Sandbox.isInside()) {
      require(Sandbox.canEnter(), "Power cuts need root on Linux.");
      return runInSandbox();
    }
    PowerCutReport report = new PowerCutRun(plan, beginRun(), FaultCommand::print).run();
    System.out.print("\n" + report.toText());
    return report.isPass() ? 0 : 1;
  }

  private PowerCutPlan plan() throws IOException {

    require(nodes == 1 || nodes == 3, "--nodes must be 1 or 3.");
    require(cuts > 0 && minutes > 0, "--cuts and --minutes must be at least 1.");
    require(
        nodes == 1 || (durability == Level.COMMIT && control != Control.LATE_SYNC),
        "A cluster syncs every commit; use another durability with --nodes 1.");
    return new PowerCutPlan(
        server(), nodes, fileSystem, durability, control, cuts, Duration.ofMinutes(minutes), seed);
  }

  /**
   * Returns the command that starts the service with the class that applies the plan's overrides.
   */
  private List<String> server() throws IOException {
    return java(
        "-Dloader.path=" + OverrideClassPath.createIn(out.resolve("overrides")),
        "-cp",
        existing(jar),
        "org.springframework.boot.loader.launch.PropertiesLauncher");
  }
}
