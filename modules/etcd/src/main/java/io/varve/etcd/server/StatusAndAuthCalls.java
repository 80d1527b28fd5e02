package io.varve.etcd.server;

import io.grpc.Status;
import io.varve.etcd.api.AlarmRequest;
import io.varve.etcd.api.AlarmResponse;
import io.varve.etcd.api.AlarmType;
import io.varve.etcd.api.AuthStatusResponse;
import io.varve.etcd.api.AuthenticateRequest;
import io.varve.etcd.api.AuthenticateResponse;
import io.varve.etcd.api.DefragmentResponse;
import io.varve.etcd.api.Member;
import io.varve.etcd.api.MemberListResponse;
import io.varve.etcd.api.StatusResponse;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.EtcdSettings;
import io.varve.etcd.node.Backend;
import io.varve.etcd.node.Node;
import io.varve.etcd.store.SessionStore;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The calls about the service itself: members, status, alarms and authentication. Thread-safe. */
final class StatusAndAuthCalls {
  /**
   * The etcd version that Varve reports. Clients choose features by this version; kube-apiserver
   * needs 3.5.13 to serve lists from its cache.
   */
  static final String VERSION = "3.6.0";

  private final Backend backend;
  private final Node node;
  private final Router router;
  private final Peers peers;
  private final EtcdSettings settings;

  /** The gRPC port; 0 until the server listens. */
  private volatile int port;

  StatusAndAuthCalls(Backend backend, Router router, Peers peers, EtcdSettings settings) {
    this.backend = backend;
    this.node = backend.node();
    this.router = router;
    this.peers = peers;
    this.settings = settings;
  }

  void setPort(int port) {
    this.port = port;
  }

  /**
   * Lists the members. A call on the HTTP port gets the URLs of the members' HTTP ports, because
   * clients replace their endpoints with the listed URLs.
   */
  MemberListResponse members(Call call) {
    var response = MemberListResponse.newBuilder().setHeader(call.header(revisionOrOne()));
    Exchange exchange = call.exchange();
    List<Node.Peer> members = node.peers();
    if (members.isEmpty()) {
      URI advertised = exchange.isOnHttpPort() ? null : settings.advertiseUrl();
      String url =
          advertised == null ? settings.urlOf(exchange.authority()) : advertised.toString();
      return response
          .addMembers(
              Member.newBuilder().setID(node.memberId()).setName("varve").addClientURLs(url))
          .build();
    }
    Map<Long, String> urls = exchange.isOnHttpPort() ? Map.of() : peers.clientUrls();
    for (Node.Peer peer : members) {
      Member.Builder member =
          response
              .addMembersBuilder()
              .setID(peer.id())
              .setName(peer.name())
              .addPeerURLs(settings.urlOf(peer.clusterAddress()));
      String url = peer.id() == node.memberId() ? clientUrl() : urls.get(peer.id());
      url = exchange.isOnHttpPort() ? settings.urlOf(peer.httpAddress()) : url;
      if (url != null) {
        member.addClientURLs(url);
      }
    }
    return response.build();
  }

  /** Returns where clients reach this member of a cluster; null if that is not known yet. */
  @Nullable String clientUrl() {
    URI advertised = settings.advertiseUrl();
    if (advertised != null) {
      return advertised.toString();
    }
    return node.peers().stream()
        .filter(peer -> peer.id() == node.memberId() && port != 0)
        .map(peer -> peer.httpAddress().substring(0, peer.httpAddress().lastIndexOf(':') + 1))
        .map(host -> settings.urlOf(host + port))
        .findAny()
        .orElse(null);
  }

  /**
   * Returns the revision for a response that must not wait for a store, or 1 if none is available.
   */
  private long revisionOrOne() {
    try {
      return Math.max(1, backend.store().revision());
    } catch (EtcdException _) {
      return 1;
    }
  }

  StatusResponse status(Call call) {
    SessionStore store = router.localStore(call);
    long revision = store.revision();
    long bytes = call.caller().mayObserve() ? store.sizeBytes() : 1; // etcdctl divides by it
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(call.header(revision))
            .setVersion(VERSION)
            .setDbSize(bytes)
            .setDbSizeInUse(bytes)
            .setLeader(node.leaderId())
            .setRaftTerm(node.term())
            .setRaftIndex(revision)
            .setRaftAppliedIndex(revision);
    if (response.getLeader() == 0) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    if (store.isDiskFull()) {
      response.addErrors("memberID:" + Long.toUnsignedString(node.memberId()) + " alarm:NOSPACE ");
    }
    return response.build();
  }

  /**
   * Serves the alarm call. The alarm reflects the free disk space, so a client cannot raise it, and
   * disarming it has no effect.
   */
  AlarmResponse alarm(Call call, AlarmRequest request) {
    if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
      throw new EtcdException(
          Status.Code.UNIMPLEMENTED,
          "Varve raises and clears its alarms by itself. Run varve status to see them.");
    }
    SessionStore store = router.localStore(call);
    var response = AlarmResponse.newBuilder().setHeader(call.header(store.revision()));
    if (request.getAction() == AlarmRequest.AlarmAction.GET
        && request.getAlarm() != AlarmType.CORRUPT
        && store.isDiskFull()) {
      response.addAlarmsBuilder().setMemberID(node.memberId()).setAlarm(AlarmType.NOSPACE);
    }
    return response.build();
  }

  DefragmentResponse defragment(Call call) {
    return DefragmentResponse.newBuilder().setHeader(call.header(revisionOrOne())).build();
  }

  AuthStatusResponse authStatus(Call call) {
    return AuthStatusResponse.newBuilder()
        .setHeader(call.header(revisionOrOne()))
        .setEnabled(backend.requiresCredentials())
        .setAuthRevision(1)
        .build();
  }

  /**
   * Logs a client in. The password must be a Varve token, which the client also presents in later
   * calls. The user name is ignored.
   */
  AuthenticateResponse authenticate(Call call, AuthenticateRequest request) {
    if (!backend.requiresCredentials()) {
      throw EtcdError.AUTH_NOT_ENABLED.exception();
    }
    String address = call.exchange().credentials().address();
    try {
      Credentials password = new Credentials(request.getPassword(), null, address);
      call.exchange().setCaller(backend.authenticate(password, call.method().fullName()).id());
    } catch (EtcdException e) {
      throw e.is(EtcdError.INVALID_TOKEN) ? EtcdError.AUTH_FAILED.exception() : e;
    }
    return AuthenticateResponse.newBuilder()
        .setHeader(call.header(revisionOrOne()))
        .setToken(request.getPassword())
        .build();
  }
}
