package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

/** If the training fails, the launcher says nothing, and every command starts slowly. */
final class AotCacheTrainingTest {
  @Test
  void fixedResponse_satisfiesEveryCommand() {
    assertThatCode(AotCacheTraining::main).doesNotThrowAnyException();
  }
}
