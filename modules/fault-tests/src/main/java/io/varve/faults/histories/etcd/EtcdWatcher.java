package io.varve.faults.histories.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchGrpc;
import io.varve.etcd.api.WatchProgressRequest;
import io.varve.etcd.api.WatchRequest;
import io.varve.etcd.api.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A watch that moves from node to node, and resumes as etcd's Go client does: after its last event,
 * or after the header of a response that reports progress. One thread follows it; any thread may
 * ask for its position.
 */
public final class EtcdWatcher {
  private static final Duration LONGEST_STAY = Duration.ofSeconds(12);
  private static final int MOST_IDLE_MS = 500;

  private final EtcdHistory.Watch watch;
  private final SplittableRandom random;
  private final Consumer<String> wrong;
  private volatile long position;
  private boolean endsWithProgress;
  private long creations;
  private long resumesAfterProgress;
  private long compactions;

  public EtcdWatcher(
      EtcdHistory.Watch watch, long after, SplittableRandom random, Consumer<String> wrong) {
    this.watch = watch;
    this.position = after;
    this.random = random;
    this.wrong = wrong;
  }

  /** Returns the revision up to which the watch is complete. */
  public long position() {
    return position;
  }

  /** Describes what these watchers did. Call it when their threads have ended. */
  public static String summary(List<EtcdWatcher> watchers) {
    return String.format(
        Locale.ROOT,
        "%s watches got %,d events and resumed %,d times, %,d of them after progress; %,d attempts"
            + " found their revision compacted.",
        watchers.size(),
        watchers.stream()
            .flatMap(each -> each.watch.deliveries().stream())
            .mapToLong(each -> each.response().getEventsCount())
            .sum(),
        watchers.stream().mapToLong(each -> Math.max(0, each.creations - 1)).sum(),
        watchers.stream().mapToLong(each -> each.resumesAfterProgress).sum(),
        watchers.stream().mapToLong(each -> each.compactions).sum());
  }

  /** Follows the watch at one node for a random time, or until the stream fails. */
  public void follow(Channel channel) throws InterruptedException {
    Metadata headers = new Metadata();
    if (random.nextBoolean()) {
      headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    }
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .withDeadlineAfter(Duration.ofMillis(random.nextLong(LONGEST_STAY.toMillis())))
            .watch();
    try {
      stream.write(create());
      while (receive(stream)) {}
    } catch (StatusException e) {
      Status.Code code = e.getStatus().getCode();
      // The deadline may also arrive as the server's reset of the stream.
      if (!List.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED)
          .contains(code)) {
        wrong.accept(watch.name() + " ended with " + e.getMessage());
      }
    } finally {
      stream.cancel("The watch moves.", null);
    }
  }

  private WatchRequest create() {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(watch.prefix()))
                .setRangeEnd(EtcdCalls.end(watch.prefix()))
                .setStartRevision(position + 1)
                .setPrevKv(true)
                .setProgressNotify(true))
        .build();
  }

  /** Takes a response, or asks for progress if none comes; returns whether the watch goes on. */
  private boolean receive(BlockingClientCall<WatchRequest, WatchResponse> stream)
      throws InterruptedException, StatusException {
    WatchResponse response;
    try {
      response = stream.read(random.nextInt(MOST_IDLE_MS), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      var progress = WatchProgressRequest.getDefaultInstance();
      stream.write(WatchRequest.newBuilder().setProgressRequest(progress).build());
      return true;
    }
    if (response != null && response.getCompactRevision() != 0) {
      compactions++; // a node that has loaded a snapshot lacks older events; another has them
      return false;
    } else if (response == null || response.getCanceled()) {
      wrong.accept(watch.name() + " was ended in a way after which clients do not resume.");
      return false;
    } else if (response.getCreated()) {
      creations++;
      resumesAfterProgress += endsWithProgress ? 1 : 0;
      return true;
    }
    watch.deliveries().add(new EtcdHistory.Delivery(response, System.nanoTime()));
    endsWithProgress = response.getEventsCount() == 0;
    position =
        endsWithProgress
            ? response.getHeader().getRevision()
            : response.getEventsList().getLast().getKv().getModRevision();
    return true;
  }
}
