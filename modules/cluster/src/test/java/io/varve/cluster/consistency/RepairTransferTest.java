package io.varve.cluster.consistency;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link RepairTransfer}. */
final class RepairTransferTest {
  @Test
  void copyThatDoesNotFit_isRefusedBeforeItsFirstFile(@TempDir Path directory) {
    ByteBuffer head = ByteBuffer.allocate(2 * Long.BYTES).putLong(7).putLong(1L << 60).flip();

    assertThatThrownBy(
            () -> new RepairTransfer.Download(directory).accept(ByteString.copyFrom(head)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("Free disk space");
  }
}
