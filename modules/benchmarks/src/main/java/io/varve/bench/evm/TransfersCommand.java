package io.varve.bench.evm;

import io.varve.bench.measure.CallLoop;
import io.varve.evm.Token;
import io.varve.evm.clients.DevWallet;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Sends ERC-20 transfers that were signed before the round. Each client has an account and a
 * connection, and waits for each response. A round ends with a check of the balances.
 */
@Command(
    name = "transfers",
    description = "Measures token transfers through JSON-RPC, a block for each.")
final class TransfersCommand extends ChainBenchmark {
  private static final int ACCOUNTS = 19;
  private static final int JIT_REQUESTS = 200;
  private static final int RECIPIENTS = 1000;
  private static final long FIRST_RECIPIENT = 0x10000;
  private static final Address TOKEN = Address.ofCreate(new DevWallet(ACCOUNTS).address(), 0);

  @Option(
      names = "--rivals",
      split = ",",
      defaultValue = "hardhat,ganache",
      description = "The other chains.")
  private List<String> rivals = List.of();

  @Option(
      names = "--clients",
      split = ",",
      defaultValue = "16,1",
      description = "Clients at a time, up to " + ACCOUNTS + ".")
  private List<Integer> clientCounts = List.of();

  @Option(names = "--batch", defaultValue = "1", description = "Transfers in a request.")
  private int batch;

  @Option(
      names = "--jit-transfers",
      defaultValue = "150000",
      description = "Transfers that Varve alone gets first, until its JVM has compiled the server.")
  private int jitTransfers;

  private final Map<ChainServer, List<DevWallet>> wallets = new HashMap<>();
  private final Random random = new Random(1);

  @Override
  public Integer call() throws Exception {
    start(rivals);
    for (ChainServer chain : chains) {
      wallets.put(chain, distributeTokens(chain));
    }
    ChainServer varve = chains.getFirst();
    for (int sent = 0; sent < jitTransfers; sent += ACCOUNTS * JIT_REQUESTS * batch) {
      round(varve, wallets.get(varve), JIT_REQUESTS);
    }
    for (int clients : clientCounts) {
      measure(
          "transfers, batch " + batch,
          clients,
          clients * batch,
          (chain, requests) -> round(chain, wallets.get(chain).subList(0, clients), requests));
    }
    return 0;
  }

  private static List<DevWallet> distributeTokens(ChainServer chain) throws IOException {
    DevWallet owner = new DevWallet(ACCOUNTS);
    List<DevWallet> holders = IntStream.range(0, ACCOUNTS).mapToObj(DevWallet::new).toList();
    try (RpcConnection connection = new RpcConnection(chain.url())) {
      connection.post(request(1, owner.sign(null, Token.creation(), Token.DEPLOY_GAS)));
      for (DevWallet holder : holders) {
        Data share = Token.transfer(holder.address(), Token.SUPPLY / ACCOUNTS);
        connection.post(request(1, owner.sign(TOKEN, share, Token.TRANSFER_GAS)));
      }
    }
    return holders;
  }

  private long round(ChainServer chain, List<DevWallet> senders, int requests) throws Exception {
    List<List<String>> bodies =
        senders.stream()
            .map(sender -> Stream.generate(() -> nextBody(sender)).limit(requests).toList())
            .toList();
    long expected = tokens(chain, senders) - (long) senders.size() * requests * batch;
    CallLoop.Result sent =
        CallLoop.repeat(
                senders.size(),
                1,
                client -> {
                  try (RpcConnection connection = new RpcConnection(chain.url())) {
                    for (String body : bodies.get(client)) {
                      connection.post(body);
                    }
                  }
                })
            .requireNoErrors();
    if (tokens(chain, senders) != expected) {
      throw new IllegalStateException(chain.name() + " has not applied each transfer once.");
    }
    return (long) (sent.seconds() * 1e9);
  }

  private String nextBody(DevWallet sender) {
    List<String> calls = new ArrayList<>();
    for (int id = 0; id < batch; id++) {
      Data transfer = Token.transfer(Address.of(FIRST_RECIPIENT + random.nextInt(RECIPIENTS)), 1);
      calls.add(request(id, sender.sign(TOKEN, transfer, Token.TRANSFER_GAS)));
    }
    return batch == 1 ? calls.getFirst() : "[" + String.join(",", calls) + "]";
  }

  private static String request(int id, SignedTransaction transaction) {
    return RpcConnection.request(id, "eth_sendRawTransaction", transaction.encoded().toString());
  }

  private static long tokens(ChainServer chain, List<DevWallet> holders) throws IOException {
    long sum = 0;
    for (DevWallet holder : holders) {
      String slot = Token.balanceSlot(holder.address()).toString();
      sum +=
          Long.decode(chain.call("eth_getStorageAt", TOKEN.toString(), slot, "latest").asString());
    }
    return sum;
  }
}
