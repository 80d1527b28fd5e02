package io.varve.evm.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import org.junit.jupiter.api.Test;

final class JournaledStateTest {
  @Test
  void destinations_areFoundOnce_evenIfTheCodeIsReadAgain() {
    var scenario = new Scenario(Fork.OSAKA, "STOP");
    var world =
        new JournaledState(new GreedyContractsIT.CrowdedState(scenario.state), scenario.block());
    for (int i = 1; i < 400; i++) {
      world.code(world.account(new Address(-1, 0, i)));
    }
    MutableAccount last = world.account(new Address(-1, 0, 400));

    Code first = world.code(last);
    Code again = world.code(last);

    assertThat(again).isNotSameAs(first);
    assertThat(world.destinations(again)).isSameAs(world.destinations(first));
  }
}
