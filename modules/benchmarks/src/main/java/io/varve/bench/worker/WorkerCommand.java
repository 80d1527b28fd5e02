package io.varve.bench.worker;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

/**
 * A worker: does what its standard input says, one command a line, and responds on its standard
 * output. It ends when its input does, in the middle of a command too: nobody waits for it then.
 */
@CommandLine.Command(name = "worker", hidden = true)
public final class WorkerCommand implements Callable<Integer> {
  private static final int INPUT_ENDED = 3;

  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  @Override
  public Integer call() throws Exception {
    ParentProcessMonitor.killsThisProcess();
    // Whatever else prints must not come between the responses.
    PrintStream responses = System.out;
    System.setOut(System.err);
    Thread.ofPlatform().name("bench-commands").daemon().start(this::read);
    WorkerRequestHandler duties = new WorkerRequestHandler();
    while (true) {
      WorkerRequest command = JsonMapper.shared().readValue(lines.take(), WorkerRequest.class);
      responses.println(JsonMapper.shared().writeValueAsString(perform(duties, command)));
      responses.flush();
    }
  }

  private static WorkerResponse perform(WorkerRequestHandler duties, WorkerRequest command) {
    try {
      Object result = duties.perform(command);
      return new WorkerResponse(JsonMapper.shared().valueToTree(result), null);
    } catch (Exception | Error e) {
      e.printStackTrace();
      return new WorkerResponse(null, e.toString());
    }
  }

  private void read() {
    try (BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      input.lines().forEach(lines::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      Runtime.getRuntime().halt(INPUT_ENDED);
    }
  }
}
