package io.varve.client.internal.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The headers of a request or a response, in order. Header names are case-insensitive. Immutable.
 */
record Headers(List<Header> all) {
  static final Headers NONE = new Headers(List.of());

  record Header(String name, String value) {}

  /**
   * Returns a copy of these headers in which {@code value} replaces all values of the header {@code
   * name}.
   *
   * @throws IllegalArgumentException if HTTP does not allow the value; the message does not quote
   *     the value
   */
  Headers with(String name, String value) {
    for (int i = 0; i < value.length(); i++) {
      char each = value.charAt(i);
      if ((each < ' ' && each != '\t') || each == 0x7F || each > 0xFF) {
        throw new IllegalArgumentException(
            "The header " + name + " has a character that HTTP does not allow.");
      }
    }
    List<Header> more = new ArrayList<>(all.size() + 1);
    for (Header header : all) {
      if (!header.name.equalsIgnoreCase(name)) {
        more.add(header);
      }
    }
    more.add(new Header(name, value.strip()));
    return new Headers(more);
  }

  /** Returns these headers and {@code others}, which take precedence. */
  Headers with(Headers others) {
    if (all.isEmpty()) {
      return others;
    }
    Headers both = this;
    for (Header header : others.all) {
      both = both.with(header.name, header.value);
    }
    return both;
  }

  Optional<String> first(String name) {
    for (Header header : all) {
      if (header.name.equalsIgnoreCase(name)) {
        return Optional.of(header.value);
      }
    }
    return Optional.empty();
  }

  /** Returns only the names of the headers, because the values may be tokens. */
  @Override
  public String toString() {
    return all.stream().map(Header::name).toList().toString();
  }
}
