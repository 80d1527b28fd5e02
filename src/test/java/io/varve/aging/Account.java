package io.varve.aging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** The callers of the shared installation: an administrator, and three teams with a prefix each. */
public enum Account {
  ADMIN,
  PAY,
  WEB,
  DATA;

  public static final List<Account> TEAMS = List.of(PAY, WEB, DATA);

  private final String token = UUID.randomUUID().toString();

  /** Returns the name of the token in the server's settings. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String prefix() {
    return id() + "/";
  }

  /** Returns the token, which is different in each JVM. */
  public String token() {
    return token;
  }

  public String tokenHash() {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
