package io.varve.cluster.corrections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis writes its term and vote with our {@link AtomicFileOutputStream}. */
final class RaftMetadataTest {
  private static final RaftStorageMetadata VOTE =
      RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("n2"));

  @TempDir private Path directory;

  private RaftStorage open(RaftStorage.StartupOption option) throws IOException {
    RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(directory.toFile())
            .setOption(option)
            .setStorageFreeSpaceMin(SizeInBytes.ZERO)
            .build();
    storage.initialize();
    return storage;
  }

  @Test
  void ourClass_comesFirstOnTheClassPath() {
    assertThat(AtomicFileOutputStream.class.getProtectionDomain().getCodeSource())
        .isEqualTo(CorrectedRaftServer.class.getProtectionDomain().getCodeSource());
  }

  @Test
  void concurrentWriters_leaveOneWholeFile() throws Exception {
    Path file = directory.resolve("raft-meta.conf");
    Callable<Long> writer =
        () -> {
          try (var out = new AtomicFileOutputStream(file.toFile())) {
            out.write(new byte[100]);
          }
          return Files.size(file);
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (Future<Long> size : threads.invokeAll(Collections.nCopies(100, writer))) {
        assertThat(size.get()).isEqualTo(100);
      }
    }
  }

  @Test
  void vote_outlastsAWriteThatFails() throws IOException {
    try (RaftStorage storage = open(RaftStorage.StartupOption.FORMAT)) {
      storage.getMetadataFile().persist(VOTE);
      Files.createDirectory(directory.resolve("current/raft-meta.tmp"));
      var next = RaftStorageMetadata.valueOf(8, RaftPeerId.valueOf("n3"));
      assertThatThrownBy(() -> storage.getMetadataFile().persist(next))
          .isInstanceOf(IOException.class);
    }
    try (RaftStorage storage = open(RaftStorage.StartupOption.RECOVER)) {
      assertThat(storage.getMetadataFile().getMetadata()).isEqualTo(VOTE);
    }
  }
}
