package io.varve.evm.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.web3j.protocol.core.DefaultBlockParameterName.LATEST;
import static org.web3j.protocol.core.methods.request.Transaction.createEthCallTransaction;

import io.varve.ServerProcess;
import io.varve.evm.DevAccounts;
import io.varve.web.VarveServer;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.TestPropertySource;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Function;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.ECKeyPair;
import org.web3j.protocol.Web3j;
import org.web3j.protocol.core.DefaultBlockParameter;
import org.web3j.protocol.core.Request;
import org.web3j.protocol.core.Response;
import org.web3j.protocol.core.methods.request.EthFilter;
import org.web3j.protocol.core.methods.response.EthCall;
import org.web3j.protocol.core.methods.response.TransactionReceipt;
import org.web3j.protocol.http.HttpService;
import org.web3j.tx.RawTransactionManager;

/** Runs web3j against a development chain, with contracts of OpenZeppelin. */
@VarveServer
@ActiveProfiles("evm-dev")
@TestPropertySource(properties = "varve.evm.state-root=true")
final class Web3jIT {
  private static final long CHAIN_ID = 31337;
  private static final Credentials KEY =
      Credentials.create(ECKeyPair.create(DevAccounts.keys().sequencedValues().getLast()));
  private static final Address ADA = new Address(KEY.getAddress());
  private static final Address BEN = new Address(BigInteger.valueOf(0xbe0));

  @LocalServerPort private int port;
  private HttpService service;
  private Web3j web3j;
  private String coin;

  @BeforeAll
  static void prepare() {
    NodeProject.CLIENTS.prepare();
  }

  @BeforeEach
  void deployCoin() throws IOException {
    service = new HttpService(NodeProject.chainUrl(port));
    web3j = Web3j.build(service, 50, Executors.newSingleThreadScheduledExecutor());
    coin = deploy("Coin", new Uint256(1000));
  }

  @AfterEach
  void disconnect() {
    web3j.shutdown();
  }

  @Test
  void erc20_transfersAndKeepsPastBalances() throws IOException {
    DefaultBlockParameter earlier = blockOf(transfer(10));
    transfer(5);

    assertThat(call(coin, LATEST, "balanceOf", BEN).getValue()).isEqualTo(word(new Uint256(15)));
    assertThat(call(coin, earlier, "balanceOf", BEN).getValue()).isEqualTo(word(new Uint256(10)));
  }

  @Test
  void erc721_changesItsOwner() throws IOException {
    String deed = deploy("Deed");
    Uint256 id = new Uint256(7);
    DefaultBlockParameter minted = blockOf(send(deed, encode("mint", ADA, id)));
    send(deed, encode("safeTransferFrom", ADA, BEN, id));

    assertThat(call(deed, LATEST, "ownerOf", id).getValue()).isEqualTo(word(BEN));
    assertThat(call(deed, minted, "ownerOf", id).getValue()).isEqualTo(word(ADA));
  }

  @Test
  void logFlowable_deliversPastAndNewLogs() throws IOException {
    TransactionReceipt past = transfer(1);
    var logs = web3j.ethLogFlowable(new EthFilter(blockOf(past), LATEST, coin)).take(2).test();
    TransactionReceipt next = transfer(2);

    assertThat(logs.awaitDone(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS).values())
        .containsExactly(past.getLogs().getFirst(), next.getLogs().getFirst());
  }

  @Test
  void call_thatReverts_hasTheCustomError() throws IOException {
    EthCall response = call(coin, LATEST, "transfer", BEN, new Uint256(1001));

    assertThat(response.isReverted()).isTrue();
    assertThat(response.getError().getData())
        .contains(encode("ERC20InsufficientBalance", ADA, new Uint256(1000), new Uint256(1001)));
  }

  @Test
  void trace_agreesWithTheReceipt() throws IOException {
    TransactionReceipt receipt = transfer(10);
    List<Object> parameters = List.of(receipt.getTransactionHash(), Map.of("tracer", "callTracer"));

    assertThat(
            new Request<>("debug_traceTransaction", parameters, service, Trace.class)
                .send()
                .getResult())
        .containsEntry("to", coin)
        .containsEntry("gasUsed", receipt.getGasUsedRaw())
        .containsEntry("output", word(new Uint256(1)));
  }

  static final class Trace extends Response<Map<String, Object>> {}

  private String deploy(String contract, Type<?>... arguments) throws IOException {
    String data =
        NodeProject.CLIENTS.bytecode(contract)
            + FunctionEncoder.encodeConstructor(List.of(arguments));
    return send(null, data).getContractAddress();
  }

  private TransactionReceipt transfer(long amount) throws IOException {
    return send(coin, encode("transfer", BEN, new Uint256(amount)));
  }

  private TransactionReceipt send(@Nullable String to, String data) throws IOException {
    BigInteger gas =
        web3j
            .ethEstimateGas(createEthCallTransaction(ADA.getValue(), to, data))
            .send()
            .getAmountUsed();
    BigInteger tip = web3j.ethMaxPriorityFeePerGas().send().getMaxPriorityFeePerGas();
    BigInteger price = web3j.ethGasPrice().send().getGasPrice();
    String hash =
        new RawTransactionManager(web3j, KEY, CHAIN_ID)
            .sendEIP1559Transaction(CHAIN_ID, tip, price, gas, to, data, BigInteger.ZERO)
            .getTransactionHash();
    TransactionReceipt receipt = web3j.ethGetTransactionReceipt(hash).send().getResult();
    assertThat(receipt.isStatusOK()).isTrue();
    return receipt;
  }

  private EthCall call(
      String contract, DefaultBlockParameter block, String function, Type<?>... arguments)
      throws IOException {
    String data = encode(function, arguments);
    return web3j.ethCall(createEthCallTransaction(ADA.getValue(), contract, data), block).send();
  }

  private static DefaultBlockParameter blockOf(TransactionReceipt receipt) {
    return DefaultBlockParameter.valueOf(receipt.getBlockNumber());
  }

  private static String encode(String function, Type<?>... arguments) {
    return FunctionEncoder.encode(new Function(function, List.of(arguments), List.of()));
  }

  private static String word(Type<?> value) {
    return "0x" + FunctionEncoder.encodeConstructor(List.of(value));
  }
}
