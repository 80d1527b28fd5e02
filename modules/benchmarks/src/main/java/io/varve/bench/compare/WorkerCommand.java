package io.varve.bench.compare;

import io.varve.bench.measure.Round;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

/** Runs a {@link Task} for each line of its standard input, and prints its round as one line. */
@CommandLine.Command(name = "worker", hidden = true)
public final class WorkerCommand implements Callable<Integer> {
  @Override
  public Integer call() throws Exception {
    // Whatever else prints must not come between the responses.
    PrintStream responses = System.out;
    System.setOut(System.err);
    var increments = new IncrementRounds();
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      Task task = JsonMapper.shared().readValue(line, Task.class);
      Round round = task.workload().isIncrements() ? increments.run(task) : BulkRounds.run(task);
      responses.println(JsonMapper.shared().writeValueAsString(round.toFigures()));
    }
    return 0;
  }
}
