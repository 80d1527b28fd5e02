package io.varve.bench.evm;

import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Runs the loops of {@code Loop.sol} by {@code eth_call}. All chains must give the same output. */
@Command(
    name = "loop",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the gas per second of a contract's loop.")
final class LoopCommand implements Callable<Integer> {
  private static final String CONTRACT = Address.of(0x1000).toString();

  /** Enough for millions of gas in a call, beside which HTTP takes little time. */
  static final int TURNS = 30_000;

  @Mixin private AlternatingRounds comparison = new AlternatingRounds();

  @Option(
      names = "--rivals",
      split = ",",
      defaultValue = "hardhat,ethereumjs",
      description = "The other chains.")
  private List<String> rivals = List.of();

  @Override
  public Integer call() throws Exception {
    ChainServer varve = comparison.start(rivals).getFirst();
    Map<String, ?> overrides = Map.of(CONTRACT, Map.of("code", compile()));
    measure("Arithmetic", Word.ZERO, varve, overrides);
    measure("Hashing", Word.of(1), varve, overrides);
    return 0;
  }

  private void measure(String name, Word kind, ChainServer varve, Map<String, ?> overrides)
      throws Exception {
    String data = kind + "%064x".formatted(TURNS);
    Map<String, String> call = Map.of("to", CONTRACT, "data", data, "gas", "0xffffff");
    JsonNode expected =
        varve.call(
            "debug_traceCall",
            call,
            "latest",
            Map.of("tracer", "callTracer", "stateOverrides", overrides));
    long gas = Long.decode(expected.required("gasUsed").asString());
    comparison.measure(
        name + ", " + gas + " gas a call, million gas a second",
        gas / 1e6,
        (chain, calls) -> {
          try (RpcConnection connection = new RpcConnection(chain.url())) {
            long began = System.nanoTime();
            for (int i = 0; i < calls; i++) {
              JsonNode output = connection.call("eth_call", call, "latest", overrides);
              if (!output.equals(expected.required("output"))) {
                throw new IllegalStateException(chain.name() + " computed " + output + ".");
              }
            }
            return System.nanoTime() - began;
          }
        });
  }

  static String compile() throws IOException {
    Process compiler =
        new ProcessBuilder("node", ChainServer.RIVALS.resolve("compile.js").toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return new String(compiler.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
  }
}
