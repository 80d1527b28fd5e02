package io.varve.web.data;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.web.http.EntityTags;
import io.varve.web.http.ExpiryParser;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.Representation;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.http.SecurityHeaders;
import io.varve.web.json.BudgetedJsonWriter;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiCall;
import java.io.IOException;
import java.time.Instant;
import java.util.function.Function;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.ObjectWriter;

/** Writes the response to the read of a key: as the bytes that are stored, or as JSON. */
@Component
public record EntryResponseWriter(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    RevisionHeaders headers,
    WorkPools pools,
    ObjectWriter writer) {
  /**
   * Reads the entry of {@code key} in the state that the query names. Throws KEY_NOT_FOUND or, if
   * the query has {@code whole}, RANGE_NOT_WHOLE while a mirror copies the key.
   */
  Entry read(ApiCall call, Key key) {
    QueryParameters query = call.query();
    ReadPoint point = query.readPoint(KeyRange.single(key));
    boolean whole = query.flag("whole");
    Function<ReadView, Entry> read =
        view -> {
          query.requireAtLeast(view.readRevision());
          if (whole) {
            transactions.mirrors().requireWhole(KeyRange.single(key), view.readRevision());
          }
          return read(call, view, key);
        };
    return bulkheads.read(() -> transactions.read(point, read));
  }

  /** Reads the entry of {@code key} in {@code view}. Throws KEY_NOT_FOUND. */
  public Entry read(ApiCall call, ReadView view, Key key) {
    headers.set(call, view.readRevision());
    Entry found = view.get(key);
    if (found == null) {
      throw StoreErrors.keyNotFound(key, view.readRevision());
    }
    return found;
  }

  /** Writes an entry in the representation that {@code negotiation} chooses. */
  public void write(ApiCall call, Entry entry, Representation.Negotiation negotiation)
      throws IOException {
    StoreId storeId = transactions.storeId();
    Representation form = negotiation.choose(entry.value().contentType());
    boolean notModified = Preconditions.of(call).isNotModified(storeId, entry, form);
    if (!notModified) {
      call.budget().add(entry.value().length());
    }
    if (!entry.revision().equals(Revision.ZERO)) { // a write that is not committed has no tag
      call.setHeader(HttpHeaders.ETAG, EntityTags.of(storeId, entry.revision(), form));
      call.setHeader(HttpHeaders.CACHE_CONTROL, SecurityHeaders.CACHE_REVALIDATE);
    }
    call.addHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT);
    Instant expiresAt = ExpiryParser.expiresAt(entry.value());
    if (expiresAt != null) {
      call.setHeader(ExpiryParser.HEADER, expiresAt.toString());
    }
    if (notModified) {
      call.setStatus(HttpStatus.NOT_MODIFIED.value());
      return;
    }
    if (form == Representation.ENTRY) {
      ByteBudget.Share share = call.budget();
      BudgetedJsonWriter body =
          pools.workIf(
              entry.value().length() > WorkPools.LARGE_BYTES,
              () ->
                  BudgetedJsonWriter.of(
                      share, out -> writer.writeValue(out, EntryJson.of(entry, 0, false))));
      body.sendAsBody(call, negotiation.entryType());
    } else {
      // Stored values are untrusted: a browser must not run them as content of this service.
      call.setHeader(SecurityHeaders.CONTENT_SECURITY_POLICY, SecurityHeaders.STORED_VALUE_POLICY);
      String stored = entry.value().contentType();
      call.respondWith(
          stored == null ? MediaType.APPLICATION_OCTET_STREAM_VALUE : stored,
          entry.value().array());
    }
  }
}
