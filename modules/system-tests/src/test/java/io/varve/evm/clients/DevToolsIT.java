package io.varve.evm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import io.varve.evm.rpc.TestRpc;
import io.varve.testing.FreePorts;
import io.varve.web.VarveServer;
import java.io.IOException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;

/**
 * Runs Hardhat 3, Ignition, Foundry and viem's test actions, all unchanged, against the profile
 * {@code evm-dev} and against anvil. The project is {@code src/test/resources/evm-tools}.
 */
@VarveServer
@ActiveProfiles("evm-dev")
@DirtiesContext
final class DevToolsIT {
  private static final NodeProject TOOLS = NodeProject.TOOLS;
  private static final String FORGE = "node_modules/.bin/forge";
  private static final String CAST = "node_modules/.bin/cast";

  private final String varveUrl;
  private final int anvilPort = FreePorts.find(1).getFirst();
  private final Process anvil;

  /**
   * Both chains begin at block 0. anvil is started anew, since its reset loses the CREATE2
   * deployer.
   */
  DevToolsIT(@LocalServerPort int port) throws IOException {
    varveUrl = NodeProject.chainUrl(port);
    TestRpc.at(port, "/v1/evm/dev").call("hardhat_reset");
    anvil =
        TOOLS.start(
            "timeout",
            "900",
            "node_modules/.bin/anvil",
            "--port",
            Integer.toString(anvilPort),
            "--hardfork",
            "osaka",
            "--silent");
  }

  @BeforeAll
  static void prepare() {
    TOOLS.prepare();
  }

  @BeforeEach
  void awaitAnvil() {
    Awaitility.await()
        .atMost(ServerProcess.PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> TestRpc.at(anvilPort, "/").call("eth_chainId"));
  }

  @AfterEach
  void stopAnvil() {
    anvil.descendants().forEach(ProcessHandle::destroyForcibly);
    anvil.destroyForcibly();
  }

  /** Returns what a script gives for Varve, which must equal what it gives for anvil. */
  private String onBoth(UnaryOperator<String> script) {
    String result = script.apply(varveUrl);
    assertThat(result).isEqualTo(script.apply("http://127.0.0.1:" + anvilPort));
    return result;
  }

  private static String linesWith(String part, String output) {
    return output.lines().filter(line -> line.contains(part)).collect(Collectors.joining("\n"));
  }

  @Test
  void ignition_deploys_andLaterKnowsItsDeployment() {
    UnaryOperator<String> deploy =
        url ->
            TOOLS.run(
                url,
                NodeProject.HARDHAT,
                "ignition",
                "deploy",
                "ignition/modules/Grant.js",
                "--network",
                "dev",
                "--build-profile",
                "default");

    assertThat(deploy.apply(varveUrl)).contains("successfully deployed");
    assertThat(deploy.apply(varveUrl)).contains("Nothing new to deploy");
    assertThat(onBoth(url -> linesWith(" - 0x", deploy.apply(url))))
        .contains("Grant#Coin", "Grant#Grant");
  }

  @Test
  void testsWithHardhatsHelpers_pass() {
    String summary =
        onBoth(
            url -> {
              TOOLS.run(
                  url,
                  "rm",
                  "-rf",
                  "ignition/deployments"); // in a test, Ignition would trust those of another chain
              String output =
                  TOOLS.run(url, NodeProject.HARDHAT, "test", "nodejs", "--network", "dev");
              return linesWith("passing", output).replaceAll(" \\(.*", "");
            });

    assertThat(summary).contains("7 passing");
  }

  @Test
  void saltedForgeScript_broadcasts() {
    String balance =
        onBoth(
            url -> {
              String output =
                  TOOLS.run(
                      url,
                      FORGE,
                      "script",
                      "script/Deploy.s.sol",
                      "--broadcast",
                      "--rpc-url",
                      url,
                      "--unlocked",
                      "--sender",
                      TestRpc.ALICE);
              String coin = linesWith("coin: contract", output).replaceAll(".* ", "");
              return coin
                  + " "
                  + TOOLS.run(
                      url,
                      CAST,
                      "call",
                      coin,
                      "balanceOf(address)(uint256)",
                      TestRpc.ALICE,
                      "--rpc-url",
                      url);
            });

    assertThat(balance.strip()).matches("0x\\p{XDigit}{40} 42");
  }

  @Test
  void viemsTestActions_haveTheSameResults() {
    assertThat(onBoth(url -> TOOLS.run(url, "node", "actions.js")))
        .contains("estimates [true,false]", "simulated [[\"success\"");
  }
}
