package io.varve.evm.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.Chain;
import io.varve.evm.methods.EthereumMethods;
import io.varve.evm.methods.FilterRegistry;
import io.varve.web.VarveServer;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.TestPropertySource;

/**
 * Random requests get a response in time, and never one that reports a fault of the service. Send
 * more with {@code -Dvarve.evm.fuzz.requests=100000 -Dvarve.fuzz.seed=7}.
 */
@VarveServer
@ActiveProfiles("evm-dev")
@TestPropertySource(
    properties = {
      "varve.evm.state-root=true",
      "override.Calls.gasCap=500000",
      "override.RpcLimits.maxAnswerBytes=200KB",
      "override.RpcLimits.maxFiltersPerCaller=512"
    })
@DirtiesContext
@Tag("system")
final class JsonRpcFuzzIT {
  private static final String PATH = "/v1/evm/dev";
  private static final int REQUESTS = Integer.getInteger("varve.evm.fuzz.requests", 2000);
  private static final int RESET_INTERVAL = 17;
  private static final long SEED = Long.getLong("varve.fuzz.seed", 1);

  private final Random random = new Random(SEED);

  @Test
  void randomRequests_findNoFault(
      @LocalServerPort int port,
      @Autowired Chain chain,
      @Autowired RpcLimits limits,
      @Autowired FilterRegistry filters) {
    FuzzCalls calls = new FuzzCalls(random, TestRpc.at(port, PATH));
    List<String> all =
        EthereumMethods.of(chain, limits, "Varve", filters).stream()
            .map(RpcMethod::name)
            .sorted()
            .toList();
    List<String> rich =
        all.stream()
            .filter(name -> name.matches(".*_(call|estimate|create|trace|send|simulate).*"))
            .toList();
    Set<String> succeeded = new HashSet<>();
    for (int i = 0; i < REQUESTS; i++) {
      if (i % RESET_INTERVAL == 0) {
        calls.resetChain();
      }
      String method = all.get(i % all.size());
      List<String> batch = new ArrayList<>(List.of(calls.call(method)));
      random
          .ints(random.nextInt(6), 0, rich.size())
          .forEach(index -> batch.add(calls.call(rich.get(index))));
      String body = damageSeldom(batch.size() == 1 ? batch.getFirst() : batch.toString());

      HttpResponse<String> response = TestRpc.http("POST", port, PATH, body);
      String context = "seed " + SEED + ": " + body;
      assertThat(response.statusCode()).as(context).isIn(200, 204);
      assertThat(response.body()).as(context).doesNotContain("-32603", "-32050");
      if (response.body().matches("(?s)\\[?\\{\"jsonrpc\":\"2.0\",\"id\":1,\"result\".*")) {
        succeeded.add(method);
      }
    }
    assertThat(succeeded)
        .as("methods whose checks of parameters were passed")
        .hasSizeGreaterThan(all.size() * 9 / 10);
  }

  private String damageSeldom(String body) {
    int at = random.nextInt(body.length());
    return switch (random.nextInt(30)) {
      case 0 -> body.substring(0, at);
      case 1 -> body.substring(0, at) + (char) random.nextInt(256) + body.substring(at + 1);
      case 2 -> "\0".repeat(at % 4) + body; // looks like UTF-16 or UTF-32
      default -> body;
    };
  }
}
