package io.varve.config.settings;

import java.net.URI;
import java.net.URISyntaxException;

/** Checks a URL in a setting that the log, the status or a response shows. */
public final class PublicUrl {
  private PublicUrl() {}

  /** Returns whether {@code text} is a URL without the parts that may have a secret. */
  public static boolean isValid(String text) {
    try {
      URI url = new URI(text);
      return url.getRawAuthority() != null
          && !text.contains("@")
          && url.getRawQuery() == null
          && url.getRawFragment() == null;
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
