package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;
import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.KVGrpc;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Calls one server and keeps a transcript. Requests and responses have {@linkplain Ranks ranks} in
 * place of revisions, so one script should leave the same transcript on both servers. Used by one
 * thread at a time.
 */
final class Session implements AutoCloseable {
  private final Server server;
  private final ManagedChannel channel;
  private final Ranks ranks;
  private final List<Line> transcript = new ArrayList<>();

  /** A line of a transcript: texts and messages, which are printed only if they differ. */
  record Line(List<Object> parts) {
    @Override
    public String toString() {
      return parts.stream()
          .map(part -> part instanceof Message message ? Messages.print(message) : part.toString())
          .collect(joining(" "));
    }
  }

  Session(Server server) {
    this.server = server;
    this.channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
            .usePlaintext()
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    this.ranks = new Ranks(openWatchStream());
  }

  Server server() {
    return server;
  }

  Ranks ranks() {
    return ranks;
  }

  void note(Object... parts) {
    transcript.add(new Line(List.of(parts)));
  }

  /** Returns the lines since the last call. */
  List<Line> takeTranscript() {
    List<Line> taken = List.copyOf(transcript);
    transcript.clear();
    return taken;
  }

  /** Makes a call, notes it, and returns the response unless the call failed. */
  <Q extends Message, R extends Message> Optional<R> call(
      MethodDescriptor<Q, R> method, Q request) {
    return noteNext(method.getFullMethodName(), request, start(method, request));
  }

  /** Makes a call whose request is in the text format of protocol buffers. */
  <Q extends Message, R extends Message> Optional<R> call(
      MethodDescriptor<Q, R> method, String request) {
    return call(method, parse(method, request));
  }

  /** Makes a call without a note, and returns the response with the server's own revisions. */
  <Q extends Message, R extends Message> OpenCall.Received<R> callQuietly(
      MethodDescriptor<Q, R> method, String request) {
    return start(method, request).next();
  }

  /** Sends the only request of a call, and does not wait. */
  <Q extends Message, R> OpenCall<Q, R> start(MethodDescriptor<Q, R> method, String request) {
    return start(method, parse(method, request));
  }

  private <Q extends Message, R> OpenCall<Q, R> start(MethodDescriptor<Q, R> method, Q request) {
    OpenCall<Q, R> call = open(method);
    call.send(
        ranks.toRevisions(server.isReference() ? Differences.forReference(request) : request));
    call.halfClose();
    return call;
  }

  <Q, R> OpenCall<Q, R> open(MethodDescriptor<Q, R> method) {
    return new OpenCall<>(channel, method);
  }

  static <Q extends Message> Q parse(MethodDescriptor<Q, ?> method, String request) {
    var marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
    return Messages.parse(Objects.requireNonNull(marshaller.getMessagePrototype()), request);
  }

  /** Notes the next response of a call, or its end. */
  <R extends Message> void noteNext(OpenCall<?, R> call) {
    var _ = noteNext("next", RangeRequest.getDefaultInstance(), call);
  }

  private <R extends Message> Optional<R> noteNext(
      String name, Message request, OpenCall<?, R> call) {
    OpenCall.Received<R> received = call.next();
    Optional<R> response = Optional.ofNullable(received.response()).map(ranks::toRanks);
    Status status = received.status();
    Object result =
        response
            .<Object>map(found -> Differences.withoutChance(request, found))
            .orElse(status.getCode() + " " + Objects.toString(status.getDescription(), ""));
    note(name, request, "\n  ->", result);
    return response;
  }

  /** Waits until {@code count} keys begin with {@code name} and a slash. */
  void awaitKeys(String name, long count) {
    String range = "key: '%s/' range_end: '%s0' count_only: true".formatted(name, name);
    await()
        .pollInSameThread()
        .atMost(PATIENCE)
        .until(() -> callQuietly(KVGrpc.getRangeMethod(), range).orThrow().getCount() == count);
  }

  WatchStream openWatchStream() {
    return new WatchStream(channel, server.isReference());
  }

  /** Creates a watch, and notes and returns the response. */
  WatchResponse create(WatchStream stream, WatchCreateRequest request) {
    note("Watch", request);
    stream.create(ranks.toRevisions(request));
    return noteControl(stream);
  }

  WatchResponse create(WatchStream stream, String request) {
    return create(stream, Messages.parse(WatchCreateRequest.getDefaultInstance(), request));
  }

  /** Notes and returns the next response that reports a creation or a cancellation. */
  WatchResponse noteControl(WatchStream stream) {
    WatchResponse response = ranks.toRanks(stream.nextControl());
    if (response.getCompactRevision() != 0) {
      // Deliberate: etcd has revision 0 in this header, and Varve has it in none.
      var header = response.getHeader().toBuilder().clearRevision();
      response = response.toBuilder().setHeader(header).build();
    }
    note("  ->", response);
    return response;
  }

  /**
   * Notes the progress of a stream and the events before it, with one line for each watch, response
   * and revision. Deliberate: the header of events has the position of the watch, and so is left
   * out.
   */
  void noteEvents(WatchStream stream) {
    WatchResponse progress = stream.awaitProgress(ranks.revision(ranks.newest()));
    List<WatchResponse> responses = new ArrayList<>(stream.takeEvents());
    responses.sort(comparingLong(WatchResponse::getWatchId));
    List<Event> events = new ArrayList<>();
    for (WatchResponse response : responses) {
      events.addAll(ranks.toRanks(response).getEventsList());
      if (!response.getFragment()) {
        noteEvents(response.getWatchId(), events);
        events.clear();
      }
    }
    note("Progress ->", ranks.toRanks(progress));
  }

  private void noteEvents(long id, List<Event> events) {
    Map<Long, List<Event>> byRevision =
        events.stream()
            .collect(groupingBy(e -> e.getKv().getModRevision(), LinkedHashMap::new, toList()));
    for (List<Event> each : byRevision.values()) {
      note(WatchResponse.newBuilder().setWatchId(id).addAllEvents(each).build());
    }
  }

  @Override
  public void close() {
    ranks.close();
    channel.shutdownNow();
  }
}
