package io.varve.cluster.raft;

import io.varve.cluster.corrections.TornWriteRepair;
import io.varve.cluster.model.ClusterSettings;
import io.varve.model.capacity.HeapShare;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The configuration of Ratis. */
public final class RaftOptions {
  /*
   * An entry holds one batch of commits, or one large commit: a value of 8 MiB, a transaction of
   * 16 MB and its idempotency record. Each limit on the way must be above the one before it.
   */
  public static final SizeInBytes ENTRY_BYTES = TornWriteRepair.MAX_ENTRY_BYTES;

  /** The native buffer through which a node writes its log. */
  public static final long BUFFER_BYTES = 33 << 20;

  private static final SizeInBytes MESSAGE_BYTES = SizeInBytes.valueOf("48MB");

  /** The size of a segment of the Raft log that no member exceeds. */
  public static final int MAX_SEGMENT_BYTES = 4 << 20;

  /**
   * The size of a segment of the Raft log. The size is limited because Ratis keeps all entries of
   * the open segment in the heap, and reads each other segment as a whole.
   */
  private static final int SEGMENT_BYTES = HeapShare.of(128, MAX_SEGMENT_BYTES);

  private RaftOptions() {}

  static RaftProperties of(ClusterSettings settings) {
    RaftProperties options = new RaftProperties();
    if (settings.bindAddress() != null) {
      GrpcConfigKeys.Server.setHost(options, settings.bindAddress().getHostAddress());
    }
    GrpcConfigKeys.Server.setPort(options, settings.port());
    GrpcConfigKeys.setMessageSizeMax(options, MESSAGE_BYTES);
    RaftServerConfigKeys.setStorageDir(options, List.of(settings.directory().toFile()));
    setTimes(options, settings.electionTimeout());
    setLog(options);
    // A proposal is never repeated, so no reply needs to be kept.
    RaftServerConfigKeys.RetryCache.setExpiryTime(options, TimeDuration.ZERO);
    return options;
  }

  private static void setTimes(RaftProperties options, Duration electionTimeout) {
    RaftServerConfigKeys.Rpc.setTimeoutMin(options, time(electionTimeout));
    RaftServerConfigKeys.Rpc.setTimeoutMax(options, time(electionTimeout.multipliedBy(2)));
    // A leader steps down without responses from most members: they have another one by then.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        options, time(electionTimeout.multipliedBy(2)));
    // After this time an entry that is still on its way is sent again, and heartbeats wait behind
    // it. A follower that has not synced an entry by then restarts its Raft server.
    RaftServerConfigKeys.Rpc.setRequestTimeout(options, time(electionTimeout.plusSeconds(20)));
    // A node that is being added has only just started, and is slow to respond at first.
    RaftServerConfigKeys.setStagingTimeout(
        options, time(electionTimeout.multipliedBy(2).plusSeconds(10)));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
        options, time(electionTimeout.dividedBy(4)));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(options, time(electionTimeout));
  }

  private static void setLog(RaftProperties options) {
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(options, ENTRY_BYTES);
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(options, TimeDuration.ZERO);
    // The default waits up to five seconds before it retries a member that is back.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(options, "10ms,20, 200ms,100000");
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(options, SizeInBytes.valueOf("1MB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(options, SizeInBytes.valueOf(BUFFER_BYTES));
    RaftServerConfigKeys.Log.setSegmentSizeMax(options, SizeInBytes.valueOf(SEGMENT_BYTES));
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(options, SizeInBytes.valueOf(SEGMENT_BYTES));
    // Otherwise each entry is followed by another one, with a sync of its own.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(options, false);
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        options, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);

    RaftServerConfigKeys.Log.setPurgeGap(options, 1); // an erasure cannot wait for more entries
    // Until the next flush, Ratis would try to trim after each entry. RaftLogTrimmer trims instead.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(options, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(options, false);
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
