package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.varve.etcd.api.AuthGrpc;
import io.varve.etcd.api.ClusterGrpc;
import io.varve.etcd.api.ElectionGrpc;
import io.varve.etcd.api.HealthGrpc;
import io.varve.etcd.api.KVGrpc;
import io.varve.etcd.api.LeaseGrpc;
import io.varve.etcd.api.LockGrpc;
import io.varve.etcd.api.MaintenanceGrpc;
import io.varve.etcd.api.MigrationGrpc;
import io.varve.etcd.api.WatchGrpc;
import io.varve.etcd.model.EtcdException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The methods of the API, with their paths in the JSON gateway. */
enum Method {
  RANGE(KVGrpc.getRangeMethod(), "range", "kv/range"),
  PUT(KVGrpc.getPutMethod(), "put", "kv/put"),
  DELETE_RANGE(KVGrpc.getDeleteRangeMethod(), "delete_range", "kv/deleterange"),
  TXN(KVGrpc.getTxnMethod(), "txn", "kv/txn"),
  COMPACT(KVGrpc.getCompactMethod(), "compact", "kv/compaction"),
  WATCH(WatchGrpc.getWatchMethod(), "other", "watch"),
  LEASE_GRANT(LeaseGrpc.getLeaseGrantMethod(), "lease", "lease/grant"),
  LEASE_REVOKE(LeaseGrpc.getLeaseRevokeMethod(), "lease", "lease/revoke", "kv/lease/revoke"),
  LEASE_KEEP_ALIVE(LeaseGrpc.getLeaseKeepAliveMethod(), "lease", "lease/keepalive"),
  LEASE_TIME_TO_LIVE(
      LeaseGrpc.getLeaseTimeToLiveMethod(), "lease", "lease/timetolive", "kv/lease/timetolive"),
  LEASE_LEASES(LeaseGrpc.getLeaseLeasesMethod(), "lease", "lease/leases", "kv/lease/leases"),
  LOCK(LockGrpc.getLockMethod(), "lock", "lock/lock"),
  UNLOCK(LockGrpc.getUnlockMethod(), "lock", "lock/unlock"),
  CAMPAIGN(ElectionGrpc.getCampaignMethod(), "election", "election/campaign"),
  PROCLAIM(ElectionGrpc.getProclaimMethod(), "election", "election/proclaim"),
  LEADER(ElectionGrpc.getLeaderMethod(), "election", "election/leader"),
  OBSERVE(ElectionGrpc.getObserveMethod(), "election", "election/observe"),
  RESIGN(ElectionGrpc.getResignMethod(), "election", "election/resign"),
  MEMBER_LIST(ClusterGrpc.getMemberListMethod(), "other", "cluster/member/list"),
  ALARM(MaintenanceGrpc.getAlarmMethod(), "other", "maintenance/alarm"),
  STATUS(MaintenanceGrpc.getStatusMethod(), "other", "maintenance/status"),
  DEFRAGMENT(MaintenanceGrpc.getDefragmentMethod(), "other", "maintenance/defragment"),
  AUTH_STATUS(AuthGrpc.getAuthStatusMethod(), "other", "auth/status"),
  AUTHENTICATE(AuthGrpc.getAuthenticateMethod(), "other", "auth/authenticate"),
  HEALTH_CHECK(HealthGrpc.getCheckMethod(), "other"),
  IMPORT(MigrationGrpc.getImportMethod(), "other", "varve/import");

  /**
   * The maximum nesting depth of a message. Each nested transaction takes two levels, and
   * protobuf's default limit is 100.
   */
  private static final int MAX_DEPTH = 300;

  @SuppressWarnings("ImmutableEnumChecker") // it is immutable, but not annotated
  private final MethodDescriptor<? extends Message, ? extends Message> descriptor;

  private final String label;

  @SuppressWarnings("ImmutableEnumChecker") // from List.of
  private final List<String> paths;

  Method(
      MethodDescriptor<? extends Message, ? extends Message> descriptor,
      String label,
      String... paths) {
    this.descriptor = descriptor;
    this.label = label;
    this.paths = List.of(paths);
  }

  /** Returns the method with this full name, or null. */
  static @Nullable Method named(String fullName) {
    return Arrays.stream(values())
        .filter(m -> m.fullName().equals(fullName))
        .findAny()
        .orElse(null);
  }

  /** Returns the method at a path below {@code /v3/}, or null. */
  static @Nullable Method at(String path) {
    return Arrays.stream(values()).filter(m -> m.paths.contains(path)).findAny().orElse(null);
  }

  MethodDescriptor<? extends Message, ? extends Message> descriptor() {
    return descriptor;
  }

  String fullName() {
    return descriptor.getFullMethodName();
  }

  /** Returns the method's label in metrics. Similar methods share a label. */
  String label() {
    return label;
  }

  boolean hasOneRequest() {
    return descriptor.getType().clientSendsOneMessage();
  }

  boolean hasOneResponse() {
    return descriptor.getType().serverSendsOneMessage();
  }

  /** Whether the method needs no credentials, because clients call it before they authenticate. */
  boolean isPublic() {
    return this == AUTHENTICATE
        || this == AUTH_STATUS
        || this == MEMBER_LIST
        || this == HEALTH_CHECK;
  }

  Message.Builder newRequest() {
    return prototype(descriptor.getRequestMarshaller()).newBuilderForType();
  }

  Message parseRequest(ByteString bytes) {
    return parse(prototype(descriptor.getRequestMarshaller()), bytes);
  }

  Message parseResponse(ByteString bytes) {
    return parse(prototype(descriptor.getResponseMarshaller()), bytes);
  }

  /** Returns a stream that encodes a response of this method as gRPC reads it. */
  @SuppressWarnings("unchecked") // each method sends only its own type of response
  InputStream streamResponse(Message response) {
    return ((MethodDescriptor<?, Message>) descriptor).streamResponse(response);
  }

  private static Message prototype(MethodDescriptor.Marshaller<? extends Message> marshaller) {
    return (Message)
        Objects.requireNonNull(
            ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype());
  }

  private static Message parse(Message prototype, ByteString bytes) {
    CodedInputStream input = bytes.newCodedInput();
    input.setRecursionLimit(MAX_DEPTH);
    try {
      return prototype.getParserForType().parseFrom(input);
    } catch (InvalidProtocolBufferException _) {
      throw EtcdException.malformed(
          "The message is not a valid " + prototype.getDescriptorForType().getFullName() + ".");
    }
  }
}
