package io.varve.evm.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.web3j.protocol.core.DefaultBlockParameterName.LATEST;

import io.varve.ServerProcess;
import io.varve.evm.Token;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.protocol.Web3j;
import org.web3j.protocol.core.DefaultBlockParameter;
import org.web3j.protocol.core.DefaultBlockParameterNumber;
import org.web3j.protocol.core.Request;
import org.web3j.protocol.core.Response;
import org.web3j.protocol.core.methods.response.EthBlock;
import org.web3j.protocol.core.methods.response.TransactionReceipt;
import org.web3j.protocol.http.HttpService;
import org.web3j.utils.Numeric;

/**
 * Kills a server while several accounts each send single tokens to one recipient. After a restart,
 * they repeat only the transactions that were not acknowledged, so a lost one would leave a gap.
 * {@code -Dvarve.evm.kills} sets the number of kills.
 */
final class KilledChainIT {
  private static final int KILLS = Integer.getInteger("varve.evm.kills", 2);
  private static final int SENDERS = 4;
  private static final Address RECIPIENT = Address.of(0xbe0);

  private final Random random = new Random(1);
  private final DevWallet owner = new DevWallet(SENDERS);
  private final Address token = Address.ofCreate(owner.address(), 0);
  private final List<Sender> senders = IntStream.range(0, SENDERS).mapToObj(Sender::new).toList();

  @TempDir private Path temp;

  @ParameterizedTest(name = "block interval {0}")
  @ValueSource(strings = {"0s", "100ms"})
  @SuppressWarnings("try") // Web3j.close declares Exception
  void kill_losesNothingAndRepeatsNothing(String interval) throws Exception {
    for (int kills = 0; kills <= KILLS; kills++) {
      try (ServerProcess server = start("server-" + kills, interval);
          Web3j chain = Web3j.build(new HttpService(NodeProject.chainUrl(server.port())))) {
        if (kills == 0) {
          distributeTokens(chain);
        } else {
          for (Sender sender : senders) {
            sender.recover(chain);
          }
        }
        if (kills < KILLS) {
          killUnderLoad(server, chain);
        } else {
          List<TransactionReceipt> receipts = checkEveryBlock(chain);
          for (Sender sender : senders) {
            sender.checkAgainst(receipts, chain);
          }
        }
      }
    }
  }

  private ServerProcess start(String name, String interval) throws IOException {
    return ServerProcess.start(
        temp,
        name,
        List.of("-Xmx256m"),
        "--spring.profiles.active=evm-dev",
        "--varve.evm.block.interval=" + interval,
        "--varve.flush.interval=1s");
  }

  private void distributeTokens(Web3j chain) throws IOException {
    send(chain, owner.sign(null, Token.creation(), Token.DEPLOY_GAS));
    for (Sender sender : senders) {
      Data share = Token.transfer(sender.wallet.address(), Token.SUPPLY / SENDERS);
      send(chain, owner.sign(token, share, Token.TRANSFER_GAS));
    }
    awaitNonce(chain, owner, 1 + SENDERS);
  }

  private void killUnderLoad(ServerProcess server, Web3j chain) throws Exception {
    CountDownLatch acknowledgments = new CountDownLatch(50 + random.nextInt(300));
    try (ExecutorService threads = Executors.newFixedThreadPool(SENDERS)) {
      List<Future<?>> loads = new ArrayList<>();
      for (Sender sender : senders) {
        loads.add(threads.submit(() -> sender.sendUntilKilled(chain, acknowledgments)));
      }
      boolean wasLoaded =
          acknowledgments.await(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
      server.kill();
      for (Future<?> load : loads) {
        load.get();
      }
      assertThat(wasLoaded).isTrue();
    }
  }

  /** Checks that the blocks form a chain, and that the state of each one fits the logs up to it. */
  private List<TransactionReceipt> checkEveryBlock(Web3j chain) throws IOException {
    List<TransactionReceipt> all = new ArrayList<>();
    String parentHash = Word.ZERO.toString();
    long received = 0;
    long head = quantity(chain.ethBlockNumber()).longValueExact();
    for (long number = 0; number <= head; number++) {
      DefaultBlockParameter at = new DefaultBlockParameterNumber(number);
      EthBlock.Block block = result(chain.ethGetBlockByNumber(at, false));
      List<TransactionReceipt> receipts = result(chain.ethGetBlockReceipts(at));
      assertThat(block.getParentHash()).isEqualTo(parentHash);
      assertThat(receipts)
          .hasSameSizeAs(block.getTransactions())
          .allMatch(TransactionReceipt::isStatusOK);
      received +=
          receipts.stream()
              .flatMap(receipt -> receipt.getLogs().stream())
              .filter(log -> log.getTopics().contains(RECIPIENT.toWord().toString()))
              .count();
      assertThat(tokens(chain, RECIPIENT, at)).as("block %d", number).isEqualTo(received);
      parentHash = block.getHash();
      all.addAll(receipts);
    }
    return all;
  }

  private long tokens(Web3j chain, Address holder, DefaultBlockParameter at) throws IOException {
    BigInteger slot = Token.balanceSlot(holder).toBigInteger();
    return quantity(chain.ethGetStorageAt(token.toString(), slot, at)).longValueExact();
  }

  private static void send(Web3j chain, SignedTransaction transaction) throws IOException {
    assertThat(result(chain.ethSendRawTransaction(transaction.encoded().toString())))
        .isEqualTo(transaction.hash().toString());
  }

  private static void awaitNonce(Web3j chain, DevWallet wallet, long nonce) {
    var request = chain.ethGetTransactionCount(wallet.address().toString(), LATEST);
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(() -> assertThat(quantity(request)).isEqualTo(nonce));
  }

  private static BigInteger quantity(Request<?, ? extends Response<String>> request)
      throws IOException {
    return Numeric.toBigInt(result(request));
  }

  private static <T> T result(Request<?, ? extends Response<T>> request) throws IOException {
    Response<T> response = request.send();
    assertThat(response.hasError()).as(() -> response.getError().getMessage()).isFalse();
    return response.getResult();
  }

  /** An account, and what the server has told it. One thread uses it at a time. */
  private final class Sender {
    private final DevWallet wallet;
    private final List<SignedTransaction> signed = new ArrayList<>();
    private final List<SignedTransaction> unacknowledged = new ArrayList<>();
    private final List<TransactionReceipt> seen = new ArrayList<>();

    Sender(int index) {
      wallet = new DevWallet(index);
    }

    /** Sends pairs, the higher nonce first, which therefore waits in the mempool. */
    void sendUntilKilled(Web3j chain, CountDownLatch acknowledgments) {
      try {
        while (true) {
          for (int i = 0; i < 2; i++) {
            signed.add(wallet.sign(token, Token.transfer(RECIPIENT, 1), Token.TRANSFER_GAS));
            unacknowledged.addFirst(signed.getLast());
          }
          sendUnacknowledged(chain, acknowledgments::countDown);
          seen.addAll(result(chain.ethGetBlockReceipts(LATEST)));
        }
      } catch (IOException e) {
        assertThat(acknowledgments.getCount()).as("before the kill: %s", e).isZero();
      }
    }

    void recover(Web3j chain) throws IOException {
      sendUnacknowledged(chain, () -> {});
      awaitNonce(chain, wallet, signed.size());
      send(chain, signed.getFirst()); // must change nothing
    }

    private void sendUnacknowledged(Web3j chain, Runnable onAcknowledgment) throws IOException {
      while (!unacknowledged.isEmpty()) {
        send(chain, unacknowledged.getFirst());
        unacknowledged.removeFirst();
        onAcknowledgment.run();
      }
    }

    void checkAgainst(List<TransactionReceipt> all, Web3j chain) throws IOException {
      assertThat(seen).as("receipts from before a kill").allMatch(Set.copyOf(all)::contains);
      String address = wallet.address().toString();
      List<TransactionReceipt> own =
          all.stream().filter(receipt -> receipt.getFrom().equals(address)).toList();
      assertThat(own).hasSameSizeAs(signed);
      BigInteger wei = quantity(chain.ethGetBalance(address, new DefaultBlockParameterNumber(0)));
      for (int nonce = 0; nonce < signed.size(); nonce++) {
        TransactionReceipt receipt =
            result(chain.ethGetTransactionReceipt(signed.get(nonce).hash().toString()));
        assertThat(receipt).isEqualTo(own.get(nonce));
        wei =
            wei.subtract(
                receipt.getGasUsed().multiply(Numeric.toBigInt(receipt.getEffectiveGasPrice())));
      }
      assertThat(quantity(chain.ethGetBalance(address, LATEST))).isEqualTo(wei);
      assertThat(tokens(chain, wallet.address(), LATEST))
          .isEqualTo(Token.SUPPLY / SENDERS - signed.size());
    }
  }
}
