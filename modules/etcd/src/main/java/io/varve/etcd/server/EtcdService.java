package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.etcd.api.AlarmRequest;
import io.varve.etcd.api.AuthStatusRequest;
import io.varve.etcd.api.AuthenticateRequest;
import io.varve.etcd.api.CampaignRequest;
import io.varve.etcd.api.CompactionRequest;
import io.varve.etcd.api.DefragmentRequest;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.HealthCheckRequest;
import io.varve.etcd.api.HealthCheckResponse;
import io.varve.etcd.api.ImportRequest;
import io.varve.etcd.api.LeaderRequest;
import io.varve.etcd.api.LeaseKeepAliveRequest;
import io.varve.etcd.api.LockRequest;
import io.varve.etcd.api.MemberListRequest;
import io.varve.etcd.api.PeerRequest;
import io.varve.etcd.api.PeerResponse;
import io.varve.etcd.api.ProclaimRequest;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.ResignRequest;
import io.varve.etcd.api.StatusRequest;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.UnlockRequest;
import io.varve.etcd.kv.Leases;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.EtcdSettings;
import io.varve.etcd.node.Backend;
import io.varve.etcd.watch.WatchLimits;
import io.varve.etcd.watch.WatchStream;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements etcd's v3 API for all transports. Thread-safe. */
public final class EtcdService {
  private static final Logger log = LoggerFactory.getLogger(EtcdService.class);

  private final Backend backend;
  private final EtcdSettings settings;
  private final Keyspaces keyspaces;
  private final Router router;
  private final LocksAndElections locks;
  private final StatusAndAuthCalls statusCalls;
  private final PeriodicTasks tasks;
  private final WatchLimits watchLimits;
  private final EtcdMeters meters;
  private volatile boolean isStopping;

  /** Creates the API, which does nothing before {@link #start}. */
  public EtcdService(Backend backend, EtcdSettings settings, MeterRegistry registry) {
    this.backend = backend;
    this.settings = settings;
    this.keyspaces = new Keyspaces(backend, settings);
    Peers peers = new Peers(backend.node());
    this.router = new Router(backend, keyspaces, peers, settings);
    this.locks = new LocksAndElections(router);
    this.statusCalls = new StatusAndAuthCalls(backend, router, peers, settings);
    this.tasks = new PeriodicTasks(backend.node(), keyspaces, router);
    this.watchLimits = new WatchLimits(settings.progressInterval(), settings.maxWatchHeapBytes());
    this.meters = new EtcdMeters(registry, watchLimits, keyspaces);
  }

  /** Starts to expire leases and to execute the requests that followers forward. */
  public void start() {
    tasks.start();
    backend.node().serve(this::servePeer);
  }

  /** Refuses new calls and stops expiring leases. Calls that are waiting end within a second. */
  public void stop() {
    isStopping = true;
    tasks.close();
  }

  /** The number of leases and the heap of the watches, each with its limit. */
  public record Usage(long leases, long maxLeases, long watchBytes, long maxWatchBytes) {}

  public Usage usage() {
    return new Usage(
        keyspaces.leaseCount(),
        Leases.maxCount(settings.maxLeaseHeapBytes()),
        watchLimits.bytes(),
        settings.maxWatchHeapBytes());
  }

  EtcdSettings settings() {
    return settings;
  }

  Allocation allocate() {
    return backend.allocate();
  }

  ClientConnections newConnections(ConnectionSetup setup) {
    int max = settings.maxConnections(requiresCredentials());
    return new ClientConnections(max, backend.connectionShares(max), setup);
  }

  boolean requiresCredentials() {
    return backend.requiresCredentials();
  }

  /**
   * Admits a call before its requests are received, and returns the id of its caller. If the
   * credentials are not valid, returns null for methods whose clients expect the refusal as a
   * response to their request, and throws for other methods.
   */
  @Nullable String admit(Method method, Exchange exchange) {
    try {
      String callerId = backend.identify(exchange.credentials());
      exchange.setCaller(callerId);
      if (callerId == null && !method.isPublic() && method != Method.WATCH) {
        var _ = backend.authenticate(exchange.credentials(), method.fullName());
      }
      return callerId;
    } catch (RuntimeException e) {
      EtcdException error = asEtcdError(e, method.fullName());
      meters.recordError(error.code());
      throw error;
    }
  }

  void setPort(int port) {
    statusCalls.setPort(port);
  }

  /**
   * Returns etcd's text for the reason why calls would fail now, or an empty string if the node is
   * healthy.
   */
  String healthProblem(boolean needsLeader, boolean needsSpace) {
    try {
      if (!isStopping && (!needsLeader || backend.node().awaitCurrent())) {
        return backend.store().isDiskFull() && needsSpace ? "ALARM NOSPACE" : "";
      }
    } catch (EtcdException _) {
      // No store is open.
    }
    return "RAFT NO LEADER";
  }

  /**
   * Serves a whole call on this thread. Returns the call's error, or null if the call succeeded.
   */
  @Nullable EtcdException serve(Method method, Exchange exchange) {
    try {
      Call call = newCall(method, exchange);
      call.requireLive();
      while (method.hasOneRequest() && !exchange.hasAllRequests()) {
        call.await(Long.MAX_VALUE);
      }
      switch (method) {
        case WATCH -> watch(call);
        case LEASE_KEEP_ALIVE -> keepAlive(call);
        case OBSERVE -> observe(call);
        default -> exchange.send(respond(call, onlyRequest(exchange)));
      }
      return null;
    } catch (RuntimeException | Error e) {
      EtcdException error = asEtcdError(e, method.fullName());
      meters.recordError(error.code());
      return error;
    }
  }

  private Call newCall(Method method, Exchange exchange) {
    return new Call(method, exchange, backend, () -> isStopping, settings.maxRequestHeapBytes());
  }

  private static EtcdException asEtcdError(Throwable failure, String method) {
    if (failure instanceof EtcdException expected) {
      return expected;
    }
    log.error("The etcd call {} has failed. Please report this.", method, failure);
    return EtcdError.INTERNAL.exception();
  }

  private static Message onlyRequest(Exchange exchange) {
    Message request = exchange.poll();
    if (request == null || !exchange.isExhausted()) {
      throw EtcdException.malformed("This call takes exactly one request.");
    }
    return request;
  }

  private Message respond(Call call, Message request) {
    long startedNanos = System.nanoTime();
    try {
      return call.method().isPublic()
          ? execute(call, request)
          : asCaller(call, request, () -> execute(call, request));
    } finally {
      meters.recordCall(call.method(), System.nanoTime() - startedNanos);
    }
  }

  /** Authenticates, applies the limits of the caller, and writes the audit log. */
  private Message asCaller(Call call, Message request, Supplier<Message> work) {
    Caller caller = call.authenticate();
    try {
      if (!(request instanceof LeaseKeepAliveRequest)) { // a renewal takes no commit
        caller.admit(() -> keyspaces.current().isRelease(request, caller));
      }
      Message response = work.get();
      caller.countBytes((long) request.getSerializedSize() + response.getSerializedSize());
      caller.audit(null, parametersOf(request));
      return response;
    } catch (EtcdException e) {
      call.caller().audit(e, parametersOf(request));
      throw e;
    }
  }

  private static Map<String, String> parametersOf(Message request) {
    return switch (request) {
      case CompactionRequest compaction -> Map.of("revision", "" + compaction.getRevision());
      case ImportRequest keys ->
          Map.of("revision", "" + keys.getRevision(), "keys", "" + keys.getKvsCount());
      default -> Map.of();
    };
  }

  private Message execute(Call call, Message request) {
    return switch (request) {
      case RangeRequest range -> router.range(call, range);
      case PutRequest put -> router.put(call, put);
      case TxnRequest txn -> router.txn(call, txn);
      case DeleteRangeRequest delete -> router.deleteRange(call, delete);
      case LockRequest lock -> locks.lock(call, lock);
      case UnlockRequest unlock -> locks.unlock(call, unlock);
      case CampaignRequest campaign -> locks.campaign(call, campaign);
      case ProclaimRequest proclaim -> locks.proclaim(call, proclaim);
      case LeaderRequest leader -> locks.leader(call, leader);
      case ResignRequest resign -> locks.resign(call, resign);
      case MemberListRequest _ -> statusCalls.members(call);
      case StatusRequest _ -> statusCalls.status(call);
      case AlarmRequest alarm -> statusCalls.alarm(call, alarm);
      case DefragmentRequest _ -> statusCalls.defragment(call);
      case HealthCheckRequest check -> checkHealth(check);
      case AuthStatusRequest _ -> statusCalls.authStatus(call);
      case AuthenticateRequest authenticate -> statusCalls.authenticate(call, authenticate);
      default -> router.onLeader(call, call.method(), request);
    };
  }

  /**
   * Responds to gRPC's health check. As in etcd, the server reports that it is serving even if
   * there is no leader.
   */
  private HealthCheckResponse checkHealth(HealthCheckRequest request) {
    if (!request.getService().isEmpty()) {
      throw new EtcdException(Status.Code.NOT_FOUND, "unknown service");
    }
    return HealthCheckResponse.newBuilder()
        .setStatus(
            healthProblem(false, false).isEmpty()
                ? HealthCheckResponse.ServingStatus.SERVING
                : HealthCheckResponse.ServingStatus.NOT_SERVING)
        .build();
  }

  private void keepAlive(Call call) {
    Exchange exchange = call.exchange();
    while (!exchange.isExhausted()) {
      Message request = exchange.poll();
      if (request != null) {
        call.send(respond(call, request));
        call.requireLive();
      } else {
        call.await(Long.MAX_VALUE);
      }
    }
  }

  private void observe(Call call) {
    LeaderRequest request = (LeaderRequest) onlyRequest(call.exchange());
    var _ =
        asCaller(
            call,
            request,
            () -> {
              locks.observe(call, request);
              return request;
            });
  }

  /** Refuses a watch in the response to its first request, as clients expect, and ends the call. */
  private static void refuseWatch(Call call) {
    while (call.exchange().poll() == null && !call.exchange().isExhausted()) {
      call.await(Long.MAX_VALUE);
    }
    try {
      var _ = call.authenticate();
    } catch (EtcdException e) {
      call.sendNow(WatchStream.refusal(call.header(1), e));
      throw e;
    }
    throw EtcdError.RIGHTS_CHANGED.exception();
  }

  private void watch(Call call) {
    if (call.exchange().isStranger()) {
      refuseWatch(call);
    }
    WatchCall channel = new WatchCall(call, backend.node());
    try (var stream =
        new WatchStream(router.localStore(call), channel, watchLimits, meters::recordEvents)) {
      stream.run();
    }
  }

  private byte[] servePeer(byte[] bytes) {
    PeerResponse.Builder response = PeerResponse.newBuilder();
    try (Allocation allocation = backend.allocate()) {
      if (isStopping) {
        throw EtcdError.NO_LEADER.exception();
      }
      response.setMessage(servePeer(PeerRequest.parseFrom(bytes), allocation));
    } catch (InvalidProtocolBufferException | RuntimeException | Error e) {
      EtcdException error = asEtcdError(e, "of another node");
      response.setCode(error.code().value()).setDescription(error.text());
    }
    return response.build().toByteArray();
  }

  private ByteString servePeer(PeerRequest request, Allocation allocation) {
    if (request.getMethod().equals(Peers.WRITE_STATE)) {
      router.leading().writeStateIf(() -> true);
      return ByteString.EMPTY;
    }
    String url = request.getMethod().equals(Peers.CLIENT_URL) ? statusCalls.clientUrl() : null;
    if (url != null) {
      return ByteString.copyFromUtf8(url);
    }
    Method method = Method.named(request.getMethod());
    if (method == null) {
      throw new EtcdException(Status.Code.UNIMPLEMENTED, "The leader does not have this call.");
    }
    var exchange = new ForwardedExchange(Peers.credentialsOf(request), allocation, new Signal());
    Call call = newCall(method, exchange);
    Message message = method.parseRequest(request.getMessage());
    return asCaller(call, message, () -> router.asLeader(call, message)).toByteString();
  }
}
