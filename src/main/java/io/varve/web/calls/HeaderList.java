package io.varve.web.calls;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The few headers of a call or of its response, in order. Names ignore case. For one thread at a
 * time.
 */
public final class HeaderList {
  public record Header(String name, String value) {}

  private final List<Header> headers = new ArrayList<>();

  public void add(String name, String value) {
    headers.add(new Header(name, value));
  }

  /** Replaces the headers of this name; a null value only removes them. */
  void set(String name, @Nullable String value) {
    headers.removeIf(header -> header.name.equalsIgnoreCase(name));
    if (value != null) {
      add(name, value);
    }
  }

  @Nullable String first(String name) {
    for (Header header : headers) {
      if (header.name.equalsIgnoreCase(name)) {
        return header.value;
      }
    }
    return null;
  }

  List<String> values(String name) {
    List<String> values = new ArrayList<>();
    for (Header header : headers) {
      if (header.name.equalsIgnoreCase(name)) {
        values.add(header.value);
      }
    }
    return values;
  }

  List<String> names() {
    List<String> names = new ArrayList<>(headers.size());
    headers.forEach(header -> names.add(header.name));
    return names;
  }

  List<Header> all() {
    return headers;
  }
}
