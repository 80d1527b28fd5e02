package io.varve.bench.evm;

import io.varve.bench.measure.Programs;
import io.varve.evm.Token;
import io.varve.evm.clients.DevWallet;
import io.varve.evm.model.Address;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * Measures the processor time that Varve and anvil spend on the same requests, once both are warm.
 */
@Command(
    name = "processor",
    description = "Measures the processor time of calls and transfers, beside anvil.")
final class ProcessorTimeCommand extends ChainBenchmark {
  private static final Address CONTRACT = Address.of(0x1000);

  /** The generator of G2 of BN254, as EIP-197 encodes it. */
  private static final String G2 =
      "198e9393920d483a7260bfb731fb5d25f1aa493335a9e71297e485b7aef312c2"
          + "1800deef121f1e76426a00665e5c4479674322d4f75edadd46debd5cd992f6ed"
          + "090689d0585ff075ec9e99ad690c3395bc4b313370b38ef355acdadcd122975b"
          + "12c85ea5db8c6deb4aab71808dcb408fe3d1e7690c43d37b4ce6cc0166fa7daa";

  /** Enough for millions of gas in a call, beside which HTTP takes little time. */
  private static final int LOOP_TURNS = 30_000;

  private static final int TRANSFERS = 10_000;

  /** The cost of a transfer is the mean of so many before it. */
  private static final int TRANSFER_WINDOW = 1_000;

  private enum Workload {
    ARITHMETIC,
    PAIRINGS,
    SUMS,
    TRANSFERS
  }

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "ARITHMETIC,PAIRINGS,SUMS,TRANSFERS",
      description = "What is measured.")
  private List<Workload> workloads = List.of();

  @Option(
      names = "--jit-chains",
      defaultValue = "6",
      description = "Chains of 10,000 transfers that Varve gets first.")
  private int jitChains;

  private final Random random = new Random(1);

  @Override
  public Integer call() throws Exception {
    start(List.of("anvil"));
    ChainServer varve = chains.getFirst();
    for (Workload workload : workloads) {
      switch (workload) {
        case ARITHMETIC ->
            measure("Arithmetic", compileLoop(), "%064x%064x".formatted(0, LOOP_TURNS));
        case PAIRINGS -> {
          measure("10 BN254 pairings of 2 pairs", repeat(8), pairs(varve, 2));
          measure("10 BN254 pairings of 4 pairs", repeat(8), pairs(varve, 4));
        }
        case SUMS -> {
          measure("10 BLS sums of 128 points of G1", repeat(0x0c), products(varve, 0x10, 1, 128));
          measure("10 BLS sums of 32 points of G2", repeat(0x0e), products(varve, 0x11, 2, 32));
        }
        case TRANSFERS -> measureTransfers();
      }
    }
    return 0;
  }

  /** Returns the bytecode of {@code Loop.sol}. */
  private static String compileLoop() throws IOException {
    return Programs.run("node", ChainServer.RIVALS.resolve("compile.js").toString());
  }

  /** Returns the address with this number, which looks as random as a real address. */
  private static Address holder(int number) {
    return Address.of(Word.keccak(Word.of(number).toBytes()));
  }

  /** Returns code that passes its input to a precompile ten times, and returns the output. */
  private static String repeat(int precompile) {
    return "0x365f5f37"
        + "5f5f365f60%02x5afa50".formatted(precompile).repeat(10)
        + "3d5f5f3e3d5ff3";
  }

  private String pairs(ChainServer chain, int count) throws IOException {
    StringBuilder input = new StringBuilder();
    for (int i = 0; i < count; i++) {
      input.append(precompile(chain, 7, "%064x%064x%s".formatted(1, 2, scalar()))).append(G2);
    }
    return input.toString();
  }

  private String products(ChainServer chain, int map, int degree, int count) throws IOException {
    StringBuilder input = new StringBuilder();
    for (int i = 0; i < count; i++) {
      input
          .append(precompile(chain, map, ("00".repeat(32) + scalar()).repeat(degree)))
          .append(scalar());
    }
    return input.toString();
  }

  private String scalar() {
    return "%064x".formatted(new BigInteger(256, random));
  }

  private static String precompile(ChainServer chain, int address, String input)
      throws IOException {
    Map<String, String> call = Map.of("to", Address.of(address).toString(), "data", "0x" + input);
    return chain.call("eth_call", call, "latest").asString().substring(2);
  }

  private void measure(String name, String code, String input) throws Exception {
    Map<String, String> call =
        Map.of("to", CONTRACT.toString(), "data", "0x" + input, "gas", "0xffffff");
    for (ChainServer chain : chains) {
      chain.call("anvil_setCode", CONTRACT.toString(), code);
    }
    JsonNode expected = chains.getLast().call("eth_call", call, "latest");
    measure(
        name + ", calls for a second of processor time",
        1,
        1,
        (chain, calls) -> {
          try (RpcConnection connection = new RpcConnection(chain.url())) {
            long began = chain.processorNanos();
            for (int i = 0; i < calls; i++) {
              if (!connection.call("eth_call", call, "latest").equals(expected)
                  || expected.asString().equals("0x")) {
                throw new IllegalStateException(chain.name() + " has another output, or none.");
              }
            }
            return Math.max(chain.processorNanos() - began, ChainServer.TICK_NANOS);
          }
        });
  }

  /** Each transfer goes to a new holder, and has a block of its own. */
  private void measureTransfers() throws IOException {
    DevWallet owner = new DevWallet(0);
    Address token = Address.ofCreate(owner.address(), 0);
    List<SignedTransaction> transactions =
        new ArrayList<>(List.of(owner.sign(null, Token.creation(), Token.DEPLOY_GAS)));
    for (int i = 0; i < TRANSFERS; i++) {
      transactions.add(owner.sign(token, Token.transfer(holder(i), 1), Token.TRANSFER_GAS));
    }
    for (int i = 0; i < jitChains; i++) {
      var _ = transfer(chains.getFirst(), transactions);
    }
    System.out.println("Transfers: microseconds of processor time for each, by the thousand");
    for (ChainServer chain : chains) {
      System.out.printf(Locale.ROOT, "  %-10s %s%n", chain.name(), transfer(chain, transactions));
    }
  }

  private static List<Long> transfer(ChainServer chain, List<SignedTransaction> transactions)
      throws IOException {
    List<Long> micros = new ArrayList<>();
    chain.call("anvil_reset");
    try (RpcConnection connection = new RpcConnection(chain.url())) {
      long began = chain.processorNanos();
      for (int i = 0; i < transactions.size(); i++) {
        JsonNode receipt =
            connection.call("eth_sendRawTransactionSync", transactions.get(i).encoded().toString());
        if (!receipt.required("status").asString().equals("0x1")) {
          throw new IllegalStateException("A transfer has failed on " + chain.name() + ".");
        }
        if (i > 0 && i % TRANSFER_WINDOW == 0) {
          long now = chain.processorNanos();
          micros.add((now - began) / TRANSFER_WINDOW / 1000);
          began = now;
        }
      }
    }
    return micros;
  }
}
