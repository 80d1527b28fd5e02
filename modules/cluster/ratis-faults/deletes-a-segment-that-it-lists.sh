#!/usr/bin/env bash
# Listing the segments of an Apache Ratis log deletes an open segment that is still empty.
#
# Guess:    The public LogSegmentPath.getLogSegmentPaths only reads the directory, so it can measure the log of a running server.
# Happens:  It deletes the file, even while a writer has it open. The writer's bytes and its sync succeed, and reach no file in the directory.
# Version:  org.apache.ratis:ratis-server 3.3.0, Java 25, Linux
# Seen:     2027-01-03
# Source:   org.apache.ratis.server.raftlog.segmented.LogSegmentPath (matchOpenSegment)
set -euo pipefail

version=3.3.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion><groupId>findings</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.17</version></dependency>
  </dependencies>
</project>
POM
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'JAVA'
import java.io.*;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;

public class Finding {
  public static void main(String[] args) throws Exception {
    try (RaftStorage storage = RaftStorage.newBuilder().setDirectory(new File("raft")).setOption(RaftStorage.StartupOption.FORMAT)
        .setStorageFreeSpaceMin(SizeInBytes.ZERO).build()) {
      storage.initialize();
      File segment = new File(storage.getStorageDir().getCurrentDir(), "log_inprogress_7");
      try (var writer = new FileOutputStream(segment)) {
        System.out.println("exists before: " + segment.exists());
        System.out.println("listed: " + LogSegmentPath.getLogSegmentPaths(storage));
        writer.write(1);
        writer.getFD().sync();
      }
      System.out.println("exists after a synced write: " + segment.exists());
    }
  }
}
JAVA
echo "ratis $version"
echo "Listing the segments of a log deletes an open segment that is still empty."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN'
exists before: true
listed: []
exists after a synced write: false
SEEN
echo "As described."
