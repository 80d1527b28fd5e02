package io.varve.evm.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.DevAccounts;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.testing.AwaitilityDefaults;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client of JSON-RPC for tests. Its JSON has single quotes in place of double ones. */
public final class TestRpc {
  /** The first two dev accounts. */
  public static final String ALICE = "0xf39fd6e51aad88f6f4ce6ab8827279cfffb92266";

  public static final String BOB = "0x70997970c51812dc3a010c7d01b50e0d17dc79c8";

  /**
   * A contract. Without input it returns slot 0. Given a word, it stores it in slot 0 and in the
   * slot of that number, and logs it as a topic. Any other input is the data of a revert.
   */
  static final String REGISTER =
      "3615601357"
          + "36602014601c57"
          + "365f5f37365ffd"
          + "5b5f545f5260205ff3"
          + "5b5f35808055805f555f5fa100";

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final UnaryOperator<String> transport;

  TestRpc(UnaryOperator<String> transport) {
    this.transport = transport;
  }

  /** Returns a client of a server on this machine, which must respond with 200. */
  public static TestRpc at(int port, String path, String... headers) {
    return new TestRpc(
        body -> {
          HttpResponse<String> response = http("POST", port, path, body, headers);
          assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
          return response.body();
        });
  }

  /** Sends JSON to a server on this machine. {@code headers} has names and values in turn. */
  public static HttpResponse<String> http(
      String method, int port, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(AwaitilityDefaults.PATIENCE)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    for (int i = 0; i < headers.length; i += 2) {
      request.setHeader(headers[i], headers[i + 1]);
    }
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  public static JsonNode json(String text) {
    return JsonMapper.shared().readTree(text.replace('\'', '"'));
  }

  /**
   * Returns a call. A parameter that is an object, an array, a number or a boolean is not quoted.
   */
  public static String request(String method, Object... params) {
    List<String> values =
        Stream.of(params)
            .map(String::valueOf)
            .map(text -> text.matches("[{\\[].*|-?\\d+|true|false|null") ? text : "'" + text + "'")
            .toList();
    return "{'jsonrpc':'2.0','id':1,'method':'%s','params':%s}".formatted(method, values);
  }

  /** Returns a transfer of 1 wei from Alice to Bob on the dev chain. */
  public static SignedTransaction transfer(long nonce) {
    BigInteger fee = BigInteger.TEN.pow(10);
    return new Transaction(
            Transaction.Type.DYNAMIC_FEE,
            31337,
            nonce,
            BigInteger.TWO,
            fee,
            21_000,
            Address.parse(BOB),
            BigInteger.ONE,
            Data.EMPTY,
            List.of(),
            BigInteger.ZERO,
            List.of(),
            List.of())
        .sign(DevAccounts.keys().sequencedValues().getFirst());
  }

  /** Sends a body, and returns the text of the response. */
  public String exchange(String body) {
    return transport.apply(body.replace('\'', '"'));
  }

  public JsonNode send(String body) {
    return JsonMapper.shared().readTree(exchange(body));
  }

  public JsonNode batch(String... calls) {
    return send(List.of(calls).toString());
  }

  /** Returns the result of a call that must succeed. */
  public JsonNode call(String method, Object... params) {
    JsonNode response = send(request(method, params));
    assertThat(response.propertyNames())
        .as("%s", response)
        .containsExactly("jsonrpc", "id", "result");
    return response.get("result");
  }

  public String text(String method, Object... params) {
    return call(method, params).asString();
  }

  /** Asserts that a call fails with this code and these words, and returns its error. */
  public JsonNode assertError(int code, String words, String method, Object... params) {
    JsonNode response = send(request(method, params));
    assertThat(response.at("/error/code").asInt(0)).as("%s", response).isEqualTo(code);
    assertThat(response.at("/error/message").asString()).contains(words);
    return response.get("error");
  }

  /** Returns the next nonce of Alice. */
  public long nonce() {
    return Long.decode(text("eth_getTransactionCount", ALICE, "pending"));
  }

  /** Deploys {@link #REGISTER}, and returns its address. */
  public String deploy() {
    String hash =
        text(
            "eth_sendTransaction",
            "{'from':'%s','data':'0x60298060095f395ff3%s'}".formatted(ALICE, REGISTER));
    return call("eth_getTransactionReceipt", hash).get("contractAddress").asString();
  }

  /** Stores a value in a {@link #REGISTER}, and returns the hash of the transaction. */
  public String store(String contract, long value) {
    return text(
        "eth_sendTransaction",
        "{'from':'%s','to':'%s','data':'%s'}".formatted(ALICE, contract, Word.of(value)));
  }
}
