package io.varve.cluster.consistency;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.cluster.proto.CopyResponse;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link RepairTransfer}. */
final class RepairTransferTest {
  @Test
  void copyThatDoesNotFit_isRefusedBeforeItsFirstFile(@TempDir Path directory) {
    CopyResponse head = CopyResponse.newBuilder().setTotalBytes(1L << 60).build();

    assertThatThrownBy(() -> new RepairTransfer.Download(directory).accept(head))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("Free disk space");
  }
}
