package io.varve.etcd.compatibility;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Translates between the revisions of one server and their ranks.
 *
 * <p>Rank 1 is the revision at the start. Each revision that changes a key has the next rank; a
 * watch of all keys reports them. Deliberate: Varve's revisions may have gaps, and grants,
 * revocations and compactions may raise them. So a header may name a revision between two ranks.
 */
final class Ranks implements AutoCloseable {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final WatchStream changes;
  private final List<Long> revisions = new ArrayList<>();

  /** The highest revision in a header so far. */
  private long head;

  Ranks(WatchStream changes) {
    this.changes = changes;
    changes.create(WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    head = changes.nextControl().getHeader().getRevision();
    revisions.add(head);
  }

  /** Returns the highest rank that a response has shown. */
  long newest() {
    return revisions.size();
  }

  long revision(long rank) {
    if (rank <= 0 || rank == Long.MAX_VALUE) {
      return rank;
    }
    return rank > newest() ? head + rank - newest() : revisions.get((int) rank - 1);
  }

  /** Returns the rank of the state at {@code revision}. */
  long rankOfHeader(long revision) {
    int index = search(revision);
    return index >= 0 ? index + 1 : -index - 1;
  }

  /** Returns the rank of a change; a revision that is none becomes negative. */
  long rankOfChange(long revision) {
    int index = search(revision);
    return index >= 0 ? index + 1 : -Math.abs(revision);
  }

  private int search(long revision) {
    if (revision > head) {
      var _ = changes.awaitProgress(revision);
      head = revision;
      for (WatchResponse response : changes.takeEvents()) {
        for (Event event : response.getEventsList()) {
          if (event.getKv().getModRevision() > revisions.getLast()) {
            revisions.add(event.getKv().getModRevision());
          }
        }
      }
      head = Math.max(head, revisions.getLast());
    }
    return Collections.binarySearch(revisions, revision);
  }

  /** Replaces the ranks in a request with revisions. */
  <M extends Message> M toRevisions(M request) {
    return Messages.rewrite(
        request, (field, value) -> isRevision(field) ? revision((Long) value) : value);
  }

  /**
   * Replaces the revisions in a response with ranks, and the ids and the term in headers with 1.
   */
  <M extends Message> M toRanks(M response) {
    return Messages.rewrite(
        response,
        (field, value) -> {
          if (field.getContainingType().equals(ResponseHeader.getDescriptor())) {
            return isRevision(field) ? rankOfHeader((Long) value) : 1L;
          }
          return isRevision(field) ? rankOfChange((Long) value) : value;
        });
  }

  private static boolean isRevision(FieldDescriptor field) {
    return field.getName().endsWith("revision") || field.getName().equals("rev");
  }

  @Override
  public void close() {
    changes.close();
  }
}
