package io.varve.evm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.Token;
import io.varve.web.VarveServer;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.TestPropertySource;

/**
 * Runs unmodified clients from npm against a development chain. The scripts make the assertions.
 */
@VarveServer
@ActiveProfiles("evm-dev")
@TestPropertySource(properties = "varve.evm.state-root=true")
final class NodeClientsIT {
  @LocalServerPort private int port;

  @BeforeAll
  static void prepare() {
    NodeProject.CLIENTS.prepare();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ethers.js", "viem.js"})
  void library_passesItsTests(String script) {
    assertThat(
            NodeProject.CLIENTS.run(
                port, "node", "--test", "--test-timeout=300000", "--test-reporter=tap", script))
        .contains("# fail 0");
  }

  @Test
  void hardhat_runsAScript() {
    assertThat(
            NodeProject.CLIENTS.run(
                port, NodeProject.HARDHAT, "run", "--network", "varve", "hardhat-script.js"))
        .contains("Ben has 11 coins.");
  }

  @Test
  void token_hasTheBytecodeOfItsSource() throws IOException {
    String compiled = NodeProject.CLIENTS.bytecode("Token");
    if (Boolean.getBoolean("varve.documents.write")) {
      Files.writeString(Token.BYTECODE, compiled.substring("0x".length()) + "\n");
    }
    assertThat(Token.creation()).hasToString(compiled);
  }
}
