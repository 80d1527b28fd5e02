package io.varve.evm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same random transactions here and on Hardhat, and compares receipts, accounts, storage
 * and traces. {@code -Dvarve.evm.differential.transactions} and {@code .seed} choose others.
 */
final class HardhatDifferentialIT {
  private static final String COUNT =
      System.getProperty("varve.evm.differential.transactions", "400");
  private static final String SEED = System.getProperty("varve.evm.differential.seed", "1");

  @TempDir private Path temp;

  @Test
  void randomTransactions_haveEqualResults() throws IOException {
    NodeProject.CLIENTS.prepare();
    try (ServerProcess server =
        ServerProcess.start(
            temp, "server", List.of("-Xmx1g"), "--spring.profiles.active=evm-dev")) {
      assertThat(NodeProject.CLIENTS.run(server.port(), "node", "differential.js", COUNT, SEED))
          .contains("token succeeded", "create succeeded", "call succeeded", "precompile succeeded")
          .contains("token failed", "create failed", "call failed")
          .contains(COUNT + " transactions and ");
    }
  }
}
