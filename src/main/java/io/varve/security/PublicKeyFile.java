package io.varve.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.core.io.ResourceLoader;

/** Reads the public key of an issuer from a file. */
final class PublicKeyFile {
  private static final Pattern PEM =
      Pattern.compile(
          "\uFEFF?\\s*-----BEGIN PUBLIC KEY-----([A-Za-z0-9+/=\\s]+)-----END PUBLIC KEY-----\\s*");
  private static final int MIN_RSA_BITS = 2048;

  /** Treats a location as a file path, with or without the prefix "file:". */
  private static final ResourceLoader FILES =
      ApplicationResourceLoader.get((ResourceLoader) new ApplicationResourceLoader(), true);

  private PublicKeyFile() {}

  /**
   * Returns the key; throws {@link SecuritySettingsException} if the file has no acceptable key.
   * The message names the setting below {@code prefix}.
   */
  static PublicKey read(String location, String prefix) {
    Matcher pem = PEM.matcher(text(location, prefix));
    PublicKey key = pem.matches() ? parse(pem.group(1)) : null;
    if (key == null) {
      throw refusal(prefix, "has no RSA or EC public key");
    }
    if (key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
      throw refusal(prefix, "has a key that is too short: an RSA key needs at least 2048 bits");
    }
    return key;
  }

  private static String text(String location, String prefix) {
    try {
      return FILES.getResource(location).getContentAsString(StandardCharsets.UTF_8);
    } catch (IOException _) {
      throw refusal(prefix, "cannot be read");
    }
  }

  private static @Nullable PublicKey parse(String base64) {
    for (String algorithm : List.of("RSA", "EC")) {
      try {
        byte[] bytes = Base64.getMimeDecoder().decode(base64);
        return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(bytes));
      } catch (GeneralSecurityException | IllegalArgumentException _) {
        // The key may be of the other type.
      }
    }
    return null;
  }

  private static SecuritySettingsException refusal(String prefix, String why) {
    return new SecuritySettingsException(
        "The file of " + prefix + ".public-key-location " + why + ".",
        "Give it the key of the issuer as PEM in UTF-8: the lines from BEGIN PUBLIC KEY to END"
            + " PUBLIC KEY.");
  }
}
