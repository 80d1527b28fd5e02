package io.varve.web.watch;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.history.TagName;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.QueryParameters;
import io.varve.web.request.ApiRequest;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a watch.
 *
 * @param range the keys to watch
 * @param start where the watch starts
 * @param values whether changes include their values
 * @param previous whether each change includes the previous value
 * @param mirror the lineage id of the store that mirrors the range, or null
 * @param progress how often a quiet stream reports its position
 */
record WatchRequest(
    KeyRange range,
    Start start,
    boolean values,
    boolean previous,
    @Nullable StoreId mirror,
    Duration progress) {
  private static final String LAST_EVENT_ID = "Last-Event-ID";

  private static final Duration MIN_PROGRESS = Duration.ofSeconds(1);
  private static final Duration MAX_PROGRESS = Duration.ofMinutes(5);

  /** The position where a watch starts. */
  sealed interface Start {
    /** Starts with the next commit. */
    record Now() implements Start {}

    /** Starts with the oldest commit in the log. */
    record Oldest() implements Start {}

    /** Starts with the entries of the range, and continues with later commits. */
    record Snapshot() implements Start {}

    /**
     * Starts with the first commit after a revision.
     *
     * @param revision the revision
     * @param storeId the store to which the revision belongs, or null if the client does not name
     *     it
     */
    record After(Revision revision, @Nullable StoreId storeId) implements Start {}

    /** With the first commit after a tagged state. */
    record AfterTag(TagName name) implements Start {}
  }

  /** Reads the query and {@code Last-Event-ID}. Throws MALFORMED_REQUEST. */
  static WatchRequest of(ApiRequest request) {
    QueryParameters query = request.query();
    return new WatchRequest(
        range(query),
        start(query, request.getHeader(LAST_EVENT_ID)),
        !query.has("values") || query.flag("values"),
        query.flag("previous"),
        mirror(query),
        progress(query));
  }

  private static KeyRange range(QueryParameters query) {
    Key key = query.key("key");
    if (key == null) {
      if (query.has("key")) {
        throw StoreErrors.malformed("key", "This is empty. Leave it out to watch every key.");
      }
      return query.range();
    }
    if (query.hasRange()) {
      throw StoreErrors.malformed("key", "Give key, or a range, not both.");
    }
    return KeyRange.single(key);
  }

  /** A browser repeats the URL when it resumes, so its header takes precedence over the query. */
  private static Start start(QueryParameters query, @Nullable String lastEventId) {
    Start first = query.flag("snapshot") ? new Start.Snapshot() : new Start.Now();
    String after = query.text("after");
    TagName tag = query.tag("after");
    if (after != null && first instanceof Start.Snapshot) {
      throw StoreErrors.malformed("snapshot", "Give snapshot or after, not both.");
    } else if (tag != null) {
      first = new Start.AfterTag(tag);
    } else if (after != null) {
      first = after.equals("oldest") ? new Start.Oldest() : after("after", after);
    }
    return lastEventId == null || lastEventId.isEmpty() ? first : after(LAST_EVENT_ID, lastEventId);
  }

  private static Start.After after(String field, String text) {
    int dash = text.indexOf('-');
    Revision revision = QueryParameters.revision(field, text.substring(dash + 1));
    if (dash < 0) {
      return new Start.After(revision, null);
    }
    try {
      return new Start.After(revision, new StoreId(text.substring(0, dash)));
    } catch (IllegalArgumentException _) {
      throw StoreErrors.malformed(
          field, "This must be a revision, or the id of an event: <store id>-<revision>.");
    }
  }

  private static @Nullable StoreId mirror(QueryParameters query) {
    String text = query.text("mirror");
    try {
      return text == null ? null : new StoreId(text);
    } catch (IllegalArgumentException _) {
      throw StoreErrors.malformed("mirror", "This must be the id of a store.");
    }
  }

  private static Duration progress(QueryParameters query) {
    String text = Objects.requireNonNullElse(query.text("progress"), "PT10S");
    Duration progress = FieldValidation.duration("progress", text, "PT10S");
    if (progress.compareTo(MIN_PROGRESS) < 0 || progress.compareTo(MAX_PROGRESS) > 0) {
      throw StoreErrors.malformed("progress", "This must be PT1S to PT5M.");
    }
    return progress;
  }
}
