package io.varve.config.settings;

import java.net.URI;
import java.net.URISyntaxException;

/** Checks a URL setting that is shown in the log, in the status or in a response. */
public final class PublicUrl {
  private PublicUrl() {}

  /** Returns whether {@code text} is a URL without any part that may contain a secret. */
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
