package io.varve.cli;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The command that generates a token. It prints the token once, for its owner, and the settings for
 * the server, which do not reveal the token. Starts no server and opens no store.
 */
final class NewTokenCommand {
  static final String COMMAND = "new-token";

  /** The roles that the server knows. */
  static final List<String> ROLES = List.of("reader", "writer", "operator", "admin", "metrics");

  private static final String ROLES_OPTION = "--roles=";
  private static final String USAGE =
      "Usage: new-token [name] [--roles=reader,writer]\n"
          + "Names begin with a letter or digit, and have up to 64 of these, dots, dashes and"
          + " underscores.\n"
          + "Roles are reader, writer, operator, admin and metrics; reader if none is named.";

  /** Lets secret scanners recognize a leaked token. */
  private static final String PREFIX = "varve_";

  private static final int BYTES = 32;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /** The words of four letters or more that YAML does not read as text. */
  private static final Set<String> YAML_WORDS = Set.of("true", "false", "null");

  private final String name;
  private final List<String> roles;

  private NewTokenCommand(String name, List<String> roles) {
    this.name = name;
    this.roles = roles;
  }

  /** Runs the command with the arguments after its name, and returns its exit code. */
  static int run(List<String> arguments, PrintStream out, PrintStream err) {
    NewTokenCommand command = parse(arguments);
    if (command == null) {
      err.println(USAGE);
      return 2;
    }
    byte[] random = new byte[BYTES];
    new SecureRandom().nextBytes(random);
    String token = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    out.print(command.describe(token));
    out.flush();
    return 0;
  }

  /** Parses the arguments, or returns null if they do not match the usage. */
  private static @Nullable NewTokenCommand parse(List<String> arguments) {
    String name = null;
    List<String> roles = null;
    for (String argument : arguments) {
      if (argument.startsWith(ROLES_OPTION) && roles == null) {
        roles = roles(argument.substring(ROLES_OPTION.length()));
        if (roles == null) {
          return null;
        }
      } else if (name == null && NAME.matcher(argument).matches()) {
        name = argument;
      } else {
        return null;
      }
    }
    return new NewTokenCommand(
        name == null ? "client" : name, roles == null ? List.of("reader") : roles);
  }

  private static @Nullable List<String> roles(String names) {
    List<String> roles = new ArrayList<>();
    for (String role : names.split(",", -1)) {
      if (!ROLES.contains(role) || roles.contains(role)) {
        return null;
      }
      roles.add(role);
    }
    return roles;
  }

  private String describe(String token) {
    String hash = sha256(token);
    String roleNames = String.join(",", roles);
    String settings =
        """
        The token, for the client alone. It is not shown again:

        %s

        For the server, in a file such as application.yml:

        varve:
          security:
            mode: token
            tokens:
              %s:
                sha256: %s
                roles: [%s]

        To rotate a token, keep the name and list this hash beside the old one until all clients
        have the new token:

                sha256: [<old hash>, %s]
        """
            .formatted(token, key(), hash, roleNames.replace(",", ", "), hash);
    if (!isValidInVariables()) {
      return settings;
    }
    String variable = "VARVE_SECURITY_TOKENS_" + name.toUpperCase(Locale.ROOT);
    String variables =
        """

        Or as environment variables:

        VARVE_SECURITY_MODE=token
        %s_SHA256=%s
        %s_ROLES=%s
        """
            .formatted(variable, hash, variable, roleNames);
    return settings + variables;
  }

  /**
   * The name as a YAML key. Spring Boot needs brackets around a name with dots or underscores.
   * Quotes keep YAML from reading some words and numbers as something other than text.
   */
  private String key() {
    if (!name.matches("[A-Za-z0-9-]+")) {
      return "\"[" + name + "]\"";
    }
    return name.matches("[a-z][a-z0-9-]{3,}") && !YAML_WORDS.contains(name)
        ? name
        : "\"" + name + "\"";
  }

  /**
   * Whether the name can be part of an environment variable, which keeps neither case nor dashes.
   */
  private boolean isValidInVariables() {
    return name.matches("[a-z0-9]+");
  }

  private static String sha256(String token) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
