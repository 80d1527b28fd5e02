package io.varve.web.http;

import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.history.TagName;
import io.varve.txn.ReadPoint;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The query of a request, read strictly: a parameter that is unknown, given twice or broken is
 * refused, because a request with a mistyped {@code revision} must not silently read the newest
 * state.
 */
public final class QueryParameters {
  /** The parameter that selects the cluster's latest state or the local state of one node. */
  public static final String CONSISTENCY = "consistency";

  public static final String LOCAL = "local";

  /** The parameter with the minimum revision that a read must see, on any node. */
  public static final String AT_LEAST = "atLeast";

  public static final String REVISION = "revision";

  private static final String ENCODING = "encoding";
  private static final String BASE64URL = "base64url";
  private static final QueryParameters NONE = new QueryParameters(Map.of());

  private final Map<String, String> values;

  private QueryParameters(Map<String, String> values) {
    this.values = values;
  }

  /**
   * Parses the query of a request, which is null if it has none. Throws {@code MALFORMED_REQUEST}
   * unless all names are {@code known}.
   */
  public static QueryParameters parse(@Nullable String query, Set<String> known) {
    if (query == null) {
      return NONE;
    }
    Map<String, String> values = new HashMap<>();
    for (String pair : query.split("&", -1)) {
      if (!pair.isEmpty()) {
        add(values, pair, known);
      }
    }
    QueryParameters parameters = new QueryParameters(values);
    parameters.checkModifiers();
    return parameters;
  }

  /** Validates the parameters that a handler reads late, only in some cases, or not at all. */
  private void checkModifiers() {
    if (!values.getOrDefault(ENCODING, BASE64URL).equals(BASE64URL)) {
      throw StoreErrors.malformed(ENCODING, "The only encoding is base64url.");
    }
    if (!Set.of("latest", LOCAL).contains(values.getOrDefault(CONSISTENCY, LOCAL))) {
      throw StoreErrors.malformed(CONSISTENCY, "This must be latest or local.");
    }
    if (has(AT_LEAST)) {
      var _ = revision(AT_LEAST);
    }
    var _ = flag("whole");
  }

  /** Throws {@code REVISION_IN_FUTURE} if the read revision is below {@code atLeast}. */
  public void requireAtLeast(Revision read) {
    if (has(AT_LEAST) && read.value() < revision(AT_LEAST).value()) {
      throw has(REVISION) || has("at") || has("pageToken")
          ? StoreErrors.malformed(
              AT_LEAST, "This request reads revision " + read + ", which is older than this.")
          : StoreErrors.revisionInFuture(revision(AT_LEAST).value(), read);
    }
  }

  private static void add(Map<String, String> values, String pair, Set<String> known) {
    int equals = pair.indexOf('=');
    String name = text("query", equals < 0 ? pair : pair.substring(0, equals));
    if (!known.contains(name)) {
      throw StoreErrors.malformed(name, "This parameter is unknown.");
    }
    String value = text(name, equals < 0 ? "" : pair.substring(equals + 1));
    if (values.put(name, value) != null) {
      throw StoreErrors.malformed(name, "This parameter is given twice.");
    }
  }

  private static String text(String field, String encoded) {
    byte[] bytes = PercentEncoding.decode(encoded.replace('+', ' '));
    String text = bytes == null ? null : Value.wrap(bytes, null).utf8();
    if (text == null) {
      throw StoreErrors.malformed(
          field,
          "This is not percent-encoded UTF-8. For keys of other bytes use encoding=base64url.");
    }
    return text;
  }

  /** Returns all parameters, decoded. */
  public Map<String, String> asMap() {
    return Map.copyOf(values);
  }

  public boolean has(String name) {
    return values.containsKey(name);
  }

  public @Nullable String text(String name) {
    return values.get(name);
  }

  public boolean flag(String name) {
    return switch (values.getOrDefault(name, "false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw StoreErrors.malformed(name, "This must be true or false.");
    };
  }

  /** A number from 1 to {@code max}. */
  public int count(String name, int otherwise, int max) {
    String text = values.get(name);
    if (text == null) {
      return otherwise;
    }
    long number = number(name, text);
    if (number < 1 || number > max) {
      throw StoreErrors.malformed(name, "This must be 1 to " + max + ".");
    }
    return (int) number;
  }

  /** A number of up to 18 digits. */
  public long number(String name, long otherwise) {
    String text = values.get(name);
    return text == null ? otherwise : number(name, text);
  }

  private static long number(String name, String text) {
    if (text.isEmpty() || text.length() > 18 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw StoreErrors.malformed(name, "This must be a decimal number of at most 18 digits.");
    }
    return Long.parseLong(text);
  }

  /** Returns the tag that a parameter has in place of a revision, or null. */
  public @Nullable TagName tag(String name) {
    String text = values.get(name);
    return text != null && TagName.isValid(text) ? new TagName(text) : null;
  }

  /** Returns the parameter {@code revision}, or null if it is missing or is a tag. */
  public @Nullable Revision revision() {
    String text = values.get(REVISION);
    return text == null || tag(REVISION) != null ? null : revision(REVISION, text);
  }

  /** The revision in a parameter that is given. */
  public Revision revision(String name) {
    return revision(name, values.getOrDefault(name, ""));
  }

  /** Parses a revision; errors name {@code name}. */
  public static Revision revision(String name, String text) {
    long number = number(name, text);
    if (number > Revision.MAX_VALUE) {
      throw StoreErrors.malformed(name, "A revision is at most 2^53 - 1.");
    }
    return new Revision(number);
  }

  /** Returns which state of {@code keys} the request wants to read. */
  public ReadPoint readPoint(KeyRange keys) {
    Revision revision = revision();
    Instant at = instant("at");
    if (has(REVISION) && at != null) {
      throw StoreErrors.malformed("at", "Give revision or at, not both.");
    }
    if (revision != null) {
      return new ReadPoint.AtRevision(revision);
    }
    TagName tag = tag(REVISION);
    if (tag != null) {
      return new ReadPoint.AtTag(tag, keys);
    }
    return at == null ? ReadPoint.LATEST : new ReadPoint.AtTime(at);
  }

  /**
   * Returns the state that a parameter names by a revision, a tag or a time, or null if it is
   * missing.
   */
  public @Nullable ReadPoint state(String name) {
    String text = values.get(name);
    if (text == null) {
      return null;
    } else if (TagName.isValid(text)) {
      return new ReadPoint.AtTag(new TagName(text), range());
    } else if (text.indexOf(':') >= 0) {
      return new ReadPoint.AtTime(FieldValidation.time(name, text.replace(' ', '+')));
    } else if (text.isEmpty() || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw StoreErrors.malformed(
          name, "This must be a revision, a tag, or a time such as 2026-01-01T00:00:00Z.");
    }
    return new ReadPoint.AtRevision(revision(name, text));
  }

  /** Throws {@code MALFORMED_REQUEST} if both are times and {@code from} is after {@code to}. */
  public void requireTimesInOrder(String from, String to) {
    if (state(from) instanceof ReadPoint.AtTime(Instant start)
        && state(to) instanceof ReadPoint.AtTime(Instant end)
        && start.isAfter(end)) {
      throw HistoryErrors.invertedPeriod(start, end);
    }
  }

  private @Nullable Instant instant(String name) {
    String text = values.get(name);
    // A plus sign that was not encoded has become a space.
    return text == null ? null : FieldValidation.time(name, text.replace(' ', '+'));
  }

  /** The range given by prefix, or by start and end. */
  public KeyRange range() {
    Key prefix = key("prefix");
    Key start = key("start");
    Key end = key("end");
    if (prefix == null) {
      return new KeyRange(start, end);
    }
    if (start != null || end != null) {
      throw StoreErrors.malformed("prefix", "Give prefix, or start and end, not both.");
    }
    return KeyRange.prefix(prefix);
  }

  public boolean hasRange() {
    return has("prefix") || has("start") || has("end");
  }

  /** A key, in the encoding that the request names; null where it is not given or empty. */
  public @Nullable Key key(String name) {
    String text = values.get(name);

    if (text == null || text.isEmpty()) {
      return null;
    }
    return has(ENCODING) ? KeyParser.fromBase64Url(name, text) : Key.of(text);
  }
}
