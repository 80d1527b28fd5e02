package io.varve.cluster.migration;

import static io.varve.mvcc.schema.StoreFormat.NEWEST;
import static io.varve.mvcc.schema.StoreFormat.PRECEDING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.cluster.migration.VersionCheck.OutdatedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class FormatGateTest {
  private final AtomicInteger stored = new AtomicInteger(PRECEDING);
  private final FormatGate gate = new FormatGate(stored::get);
  private final List<Integer> proposed = new ArrayList<>();
  private final CompletableFuture<Void> applied = new CompletableFuture<>();

  private void tryToOpen(Integer... readByOthers) {
    gate.tryToOpen(
        () -> List.of(readByOthers),
        format -> {
          proposed.add(format);
          return applied;
        });
  }

  @Test
  void olderOrSilentMember_keepsTheGateClosed() throws OutdatedException {
    tryToOpen(NEWEST, PRECEDING);
    tryToOpen(NEWEST, 0);

    assertThat(proposed).isEmpty();
    assertThat(FormatGate.isOpenAt(stored.get())).isFalse();
    VersionCheck.require(PRECEDING, gate.required());
  }

  @Test
  void addition_keepsTheGateClosed_untilItEnds() {
    gate.whileAdding(() -> tryToOpen(NEWEST));
    assertThat(proposed).isEmpty();

    tryToOpen(NEWEST);
    assertThat(proposed).containsExactly(NEWEST);
  }

  @Test
  void proposal_refusesOlderNodes_andIsNotRepeated() {
    tryToOpen(NEWEST, NEWEST);
    tryToOpen(NEWEST, NEWEST);
    assertThatThrownBy(() -> VersionCheck.require(PRECEDING, gate.required()))
        .hasMessageEndingWith("Upgrade that node");

    stored.set(NEWEST);
    applied.complete(null);
    tryToOpen(NEWEST, NEWEST);

    assertThat(proposed).containsExactly(NEWEST);
    assertThat(gate.required()).isEqualTo(NEWEST);
  }

  @Test
  void failedProposal_isRepeated() {
    tryToOpen();
    applied.completeExceptionally(new IOException("This node no longer leads."));
    assertThat(gate.required()).isEqualTo(PRECEDING);

    tryToOpen();
    assertThat(proposed).containsExactly(NEWEST, NEWEST);
  }

  @Test
  void nodeBeforeThePrecedingRelease_isRefusedByAnyStore() {
    assertThatThrownBy(() -> VersionCheck.require(PRECEDING - 1, 0))
        .hasMessageContaining("Upgrade all nodes to 0.5.0 first");
  }
}
