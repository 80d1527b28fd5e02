#!/usr/bin/env bash
# If Apache Ratis cannot write a new term, it replaces the file with its old term and vote by an empty one, and never starts again.
#
# One would guess: the file raft-meta is written through AtomicFileOutputStream, so after a failed write it has its old content.
#
# What happens: the stream renames its temporary file when it is closed, also if a write has failed before. The caller closes it with
# try-with-resources, and does not call abort(). The sync of an empty file succeeds on a full disk, and so does the rename. The next start
# ends with "Failed to load .../raft-meta". A node whose disk is full is likely to lose the lead, so a new term comes at just that time.
#
# What follows: the vote cannot be recovered safely afterwards. Put a stream that does not do this before Ratis on the class path.
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 17, Linux, 2026-12-26. A limit for the
# size of files (prlimit of util-linux) stands for the full disk.
# Source: org.apache.ratis.server.storage.RaftStorageMetadataFileImpl (atomicWrite), org.apache.ratis.util.AtomicFileOutputStream (close).
set -euo pipefail

version=3.3.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId>
  <artifactId>vote</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.17</version></dependency>
  </dependencies>
</project>
POM
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
cat >Vote.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;

final class Vote {
  private static void limitFiles(String bytes) throws Exception {
    String pid = Long.toString(ProcessHandle.current().pid());
    new ProcessBuilder("prlimit", "--pid=" + pid, "--fsize=" + bytes + ":").start().waitFor();
  }

  private static RaftStorage open(File directory, RaftStorage.StartupOption option) throws IOException {
    RaftStorage storage = RaftStorage.newBuilder().setDirectory(directory).setOption(option).setStorageFreeSpaceMin(SizeInBytes.ZERO).build();
    storage.initialize();
    return storage;
  }

  public static void main(String[] args) throws Exception {
    File directory = new File(args[0]);
    File file = new File(directory, "current/raft-meta");
    try (RaftStorage storage = open(directory, RaftStorage.StartupOption.FORMAT)) {
      storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("a")));
      System.out.println("empty after a vote: " + (file.length() == 0));
      limitFiles("0");
      try {
        storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(8, RaftPeerId.valueOf("b")));
      } catch (IOException e) {
        System.out.println("the next vote fails: " + e.getMessage());
      }
      limitFiles("unlimited");
      System.out.println("empty after that: " + (file.length() == 0));
    }
    try (RaftStorage storage = open(directory, RaftStorage.StartupOption.RECOVER)) {
      System.out.println("the next start has: " + storage.getMetadataFile().getMetadata());
    } catch (IOException e) {
      System.out.println("the next start fails: " + e.getMessage().replace(args[0], "..."));
    }
  }
}
JAVA
javac -cp "lib/*" Vote.java
echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
LC_ALL=C timeout 60 java -cp "lib/*:." Vote "$work/raft" 2> >(cat >errors) | tee seen

diff seen - <<'SEEN'
empty after a vote: false
the next vote fails: File too large
empty after that: true
the next start fails: Failed to load .../current/raft-meta
SEEN
echo "As described."
