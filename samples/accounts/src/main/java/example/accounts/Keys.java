package example.accounts;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Builds keys from the input of users. */
final class Keys {
  private Keys() {}

  /** Escapes the separator, so that no id can reach into the keys of another id. */
  static String part(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
