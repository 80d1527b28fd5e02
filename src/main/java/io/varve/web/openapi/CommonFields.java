package io.varve.web.openapi;

import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The fields that many JSON bodies share, by name. A {@link Doc} overrides these defaults. */
final class CommonFields {
  private record Field(String description, String example) {}

  private static final Map<String, Field> BY_NAME =
      Map.ofEntries(
          field("key", "The key.", "users/42"),
          field("value", "The value.", "Ada"),
          field(
              "contentType",
              "The content type of the value; omitted if it has none.",
              "text/plain"),
          field(
              "expiresAt",
              "The time when the key expires; omitted if it does not.",
              "2030-01-01T00:00:00Z"),
          field("prefix", "Only keys that begin with this prefix.", "config/"),
          field("start", "The first key of the range, inclusive.", "users/10"),
          field("end", "The end of the range, exclusive.", "users/20"),
          field("more", "True if the range contains more entries; otherwise omitted.", "true"),
          field(
              "nextPageToken",
              "The token for the next page; omitted on the last page.",
              "AgCpYwVWpLS56w"),
          field("storeId", "The id of the store.", "3f2a9c01d4e5b678"),
          field("revision", "The revision of the commit.", "913"),
          field("durableRevision", "The newest revision that survives a power failure.", "913"),
          field("time", "The time of the commit.", "2026-11-24T12:00:00.123Z"),
          field(
              "transactionId",
              "The id of the transaction, if it can be looked up; otherwise omitted.",
              "0b6d1c5e7f20a4d3863f2a9c01d4e5b6"),
          field("label", "The label of the transaction; omitted if it has none.", "billing"),
          field(
              "author",
              "The principal that made the commit; omitted if it had none.",
              "token:deploy"),
          field(
              "message",
              "The `Varve-Message` of the commit; omitted if it had none.",
              "Raise the limit for the sale"),
          field("lock", "The name of the lock.", "locks/report"),
          field("token", "The fencing token.", "913"),
          field("queue", "The name of the queue.", "queues/mail"),
          field("receipt", "The receipt of the claim.", "0000000000000905-000000.913"),
          field("lease", "How long the lease lasts without a renewal; 1 s to 365 days.", "PT30S"),
          field("maxWait", "How long the request may wait; at most 20 s.", "PT0S"),
          field(
              "waitedMs",
              "The lease began at least this many milliseconds after the request was sent.",
              "0"));

  /** The examples of fields with other names. */
  private static final Map<Class<?>, String> BY_TYPE =
      Map.of(Boolean.class, "true", Long.class, "913", Instant.class, "2026-11-24T12:00:00.123Z");

  private CommonFields() {}

  /** Returns the description of a field, or null if it has none. */
  static @Nullable String description(RecordComponent field) {
    Doc doc = field.getAnnotation(Doc.class);
    if (doc != null) {
      return doc.value();
    }
    Field common = BY_NAME.get(field.getName());
    return common == null ? null : common.description;
  }

  /** Returns the example of a field, or null. An object has the examples of its own fields. */
  static @Nullable String example(RecordComponent field) {
    Doc.Example example = field.getAnnotation(Doc.Example.class);
    if (example != null) {
      return example.value();
    }
    Field common = field.getType().isRecord() ? null : BY_NAME.get(field.getName());
    return common == null
        ? BY_TYPE.get(ClassUtils.resolvePrimitiveIfNecessary(field.getType()))
        : common.example;
  }

  private static Map.Entry<String, Field> field(String name, String description, String example) {
    return Map.entry(name, new Field(description, example));
  }
}
