package io.varve.faults.histories.etcd;

import static java.util.stream.Collectors.toSet;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.PutResponse;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.ResponseOp;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The keys at one revision; immutable. It executes what the clients send: compares for an equal
 * {@code mod_revision}, ranges without options, and puts and deletes with {@code prev_kv}.
 */
final class EtcdModel {
  /** The response of a call, without headers, and its events. */
  record Result(TxnResponse response, List<Event> events) {}

  private final NavigableMap<ByteString, KeyValue> keys =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  /** Returns the state after these events. */
  EtcdModel after(List<Event> events) {
    EtcdModel next = new EtcdModel();
    next.keys.putAll(keys);
    for (Event event : events) {
      if (event.getType() == Event.EventType.PUT) {
        next.keys.put(event.getKv().getKey(), event.getKv());
      } else {
        next.keys.remove(event.getKv().getKey());
      }
    }
    return next;
  }

  /** Executes a call whose writes get {@code revision}. */
  Result execute(TxnRequest request, long revision) {
    boolean holds =
        request.getCompareList().stream()
            .allMatch(each -> get(each.getKey()).getModRevision() == each.getModRevision());
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(holds);
    List<Event> events = new ArrayList<>();
    for (RequestOp operation : holds ? request.getSuccessList() : request.getFailureList()) {
      response.addResponses(after(events).execute(operation, revision, events));
    }
    return new Result(response.build(), events);
  }

  private ResponseOp execute(RequestOp operation, long revision, List<Event> events) {
    ResponseOp.Builder response = ResponseOp.newBuilder();
    if (operation.hasRequestPut()) {
      Event put = put(operation.getRequestPut(), revision);
      events.add(put);
      PutResponse.Builder result = PutResponse.newBuilder();
      response.setResponsePut(put.hasPrevKv() ? result.setPrevKv(put.getPrevKv()) : result);
    } else if (operation.hasRequestDeleteRange()) {
      var delete = operation.getRequestDeleteRange();
      List<KeyValue> found = range(delete.getKey(), delete.getRangeEnd());
      found.forEach(kv -> events.add(delete(kv, revision)));
      response.getResponseDeleteRangeBuilder().addAllPrevKvs(found).setDeleted(found.size());
    } else {
      RangeRequest range = operation.getRequestRange();
      List<KeyValue> found = range(range.getKey(), range.getRangeEnd());
      response.getResponseRangeBuilder().addAllKvs(found).setCount(found.size());
    }
    return response.build();
  }

  /** Returns the events of the expiry of the leases that the keys of {@code deletes} have. */
  List<Event> expire(List<Event> deletes, long revision) {
    Set<Long> leases =
        deletes.stream().map(event -> get(event.getKv().getKey()).getLease()).collect(toSet());
    return keys.values().stream()
        .filter(kv -> kv.getLease() != 0 && leases.contains(kv.getLease()))
        .map(kv -> delete(kv, revision))
        .toList();
  }

  private KeyValue get(ByteString key) {
    return keys.getOrDefault(key, KeyValue.getDefaultInstance());
  }

  private List<KeyValue> range(ByteString key, ByteString end) {
    return List.copyOf(keys.subMap(key, true, end.isEmpty() ? key : end, end.isEmpty()).values());
  }

  private Event put(PutRequest put, long revision) {
    KeyValue before = get(put.getKey());
    boolean isNew = before.getVersion() == 0;
    Event.Builder event = isNew ? Event.newBuilder() : Event.newBuilder().setPrevKv(before);
    event
        .getKvBuilder()
        .setKey(put.getKey())
        .setValue(put.getValue())
        .setLease(put.getLease())
        .setVersion(before.getVersion() + 1)
        .setCreateRevision(isNew ? revision : before.getCreateRevision())
        .setModRevision(revision);
    return event.build();
  }

  private static Event delete(KeyValue before, long revision) {
    return Event.newBuilder()
        .setType(Event.EventType.DELETE)
        .setKv(KeyValue.newBuilder().setKey(before.getKey()).setModRevision(revision))
        .setPrevKv(before)
        .build();
  }

  static TxnResponse withoutHeaders(TxnResponse response) {
    TxnResponse.Builder bare = response.toBuilder().clearHeader();
    for (ResponseOp.Builder each : bare.getResponsesBuilderList()) {
      if (each.hasResponsePut()) {
        each.getResponsePutBuilder().clearHeader();
      } else if (each.hasResponseDeleteRange()) {
        each.getResponseDeleteRangeBuilder().clearHeader();
      } else {
        each.getResponseRangeBuilder().clearHeader();
      }
    }
    return bare.build();
  }
}
