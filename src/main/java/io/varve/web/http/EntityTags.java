package io.varve.web.http;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The tags of an {@code If-Match} or {@code If-None-Match} header (RFC 9110, section 13.1).
 *
 * @param any whether the header is {@code *}
 * @param tags otherwise, the tags in it
 */
public record EntityTags(boolean any, List<Tag> tags) {
  /** A tag and the commas around it: a list may have empty elements (RFC 9110, 5.6.1.2). */
  private static final Pattern TAG =
      Pattern.compile("[\\s,]*(W/)?\"([\\x21\\x23-\\x7E\\x80-\\xFF]*)\"\\s*(,[\\s,]*|$)");

  /**
   * A tag of the header.
   *
   * @param weak whether it is marked as weak
   * @param opaque the text between the quotes, without a {@link #CODING}
   */
  record Tag(boolean weak, String opaque) {}

  /** The name of a content coding that a compressing proxy has appended. */
  private static final Pattern CODING =
      Pattern.compile("(?:--?|;)(?:x-gzip|gzip|gz|deflate|br|zstd)$");

  /** Returns the tag of a stored entry. It is strong, since revisions are never reused. */
  public static String of(StoreId storeId, Revision revision) {
    return of(storeId, revision, Representation.RAW);
  }

  /** Returns the tag of one representation of an entry. */
  public static String of(StoreId storeId, Revision revision, Representation form) {
    return '"' + opaque(storeId, revision) + form.tagSuffix() + '"';
  }

  private static String opaque(StoreId storeId, Revision revision) {
    return storeId + "-" + revision;
  }

  /** Parses all headers of this name together; returns null if there are none. */
  public static @Nullable EntityTags parse(String name, List<String> headers) {
    if (headers.isEmpty()) {
      return null;
    }
    String text = String.join(",", headers).strip();
    if (text.equals("*")) {
      return new EntityTags(true, List.of());
    }
    Matcher matcher = TAG.matcher(text);
    var tags = new ArrayList<Tag>();
    int end = 0;
    while (end < text.length() && matcher.region(end, text.length()).lookingAt()) {
      tags.add(
          new Tag(matcher.group(1) != null, CODING.matcher(matcher.group(2)).replaceFirst("")));
      end = matcher.end();
    }
    if (tags.isEmpty() || end < text.length()) {
      throw StoreErrors.malformed(name, "This header must be * or a list of quoted tags.");
    }
    return new EntityTags(false, List.copyOf(tags));
  }

  /** Whether one of the tags is {@code opaque} and not weak; {@code *} does not count. */
  public boolean hasStrong(String opaque) {
    return tags.stream().anyMatch(tag -> !tag.weak() && tag.opaque().equals(opaque));
  }

  /** For If-Match: whether a strong tag names any representation of this entry. */
  public boolean matchStrongly(StoreId storeId, @Nullable Revision current) {
    return current != null
        && (any || tags.stream().anyMatch(tag -> !tag.weak() && matches(tag, storeId, current)));
  }

  /** For If-None-Match of a write: whether any tag names any representation of this entry. */
  public boolean matchWeakly(StoreId storeId, @Nullable Revision current) {
    return current != null
        && (any || tags.stream().anyMatch(tag -> matches(tag, storeId, current)));
  }

  /** For If-None-Match of a read: whether any tag names this representation of this entry. */
  public boolean matchWeakly(StoreId storeId, Revision current, Representation form) {
    return any || tags.stream().anyMatch(tag -> matches(tag, storeId, current, form));
  }

  /** Whether one of the tags is weak. */
  public boolean hasWeak() {
    return tags.stream().anyMatch(Tag::weak);
  }

  private static boolean matches(Tag tag, StoreId storeId, Revision revision) {
    return matches(tag, storeId, revision, Representation.RAW)
        || matches(tag, storeId, revision, Representation.ENTRY);
  }

  private static boolean matches(Tag tag, StoreId storeId, Revision revision, Representation form) {
    return tag.opaque().equals(opaque(storeId, revision) + form.tagSuffix());
  }
}
