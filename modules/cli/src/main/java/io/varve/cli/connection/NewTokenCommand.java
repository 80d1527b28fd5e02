package io.varve.cli.connection;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The command that generates a token. The command prints the token once, for the token's owner. It
 * also prints the settings for the server, which contain only a hash of the token. The command
 * starts no server and opens no store.
 *
 * @param limits the lists of prefixes that were given, by the name of their setting
 */
public record NewTokenCommand(String name, List<String> roles, Map<String, List<String>> limits) {
  public static final String COMMAND = "new-token";

  /** The roles that the server knows. */
  static final List<String> ROLES = List.of("reader", "writer", "operator", "admin", "metrics");

  private static final Pattern OPTION =
      Pattern.compile("(?s)--(roles|prefixes|write-prefixes)(?:=(.*))?");
  private static final String USAGE =
      "Usage: new-token [name] [--roles=reader,writer] [--prefixes=a/,b/] [--write-prefixes=a/]\n"
          + "A name has up to 64 letters, digits, dots, dashes and underscores, and begins with a"
          + " letter or a digit.\n"
          + "Roles are reader, writer, operator, admin and metrics. The default is reader.\n"
          + "--prefixes limits a reader or a writer to these keys. --write-prefixes further limits"
          + " where a writer may write. The prefix pay is the key pay and the folder pay/; pay* is"
          + " every key that begins with pay.";

  /** The prefix of every token, which lets secret scanners recognize a leaked token. */
  private static final String PREFIX = "varve_";

  private static final int BYTES = 32;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /** The words of four letters or more that YAML does not read as text. */
  private static final Set<String> YAML_WORDS = Set.of("true", "false", "null");

  /** Runs the command with the arguments after its name, and returns its exit code. */
  public static int run(List<String> arguments, PrintStream out, PrintStream err) {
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
    Map<String, List<String>> options = new TreeMap<>();
    for (Iterator<String> each = arguments.iterator(); each.hasNext(); ) {
      String argument = each.next();
      Matcher option = OPTION.matcher(argument);
      if (option.matches()) {
        String value =
            option.group(2) != null ? option.group(2) : each.hasNext() ? each.next() : "";
        List<String> items = List.of(value.split(",", -1));
        if (items.contains("")
            || Set.copyOf(items).size() < items.size()
            || options.put(option.group(1), items) != null) {
          return null;
        }
      } else if (name == null && NAME.matcher(argument).matches()) {
        name = argument;
      } else {
        return null;
      }
    }
    List<String> roles = Objects.requireNonNullElse(options.remove("roles"), List.of("reader"));
    return ROLES.containsAll(roles) && fit(roles, options)
        ? new NewTokenCommand(name == null ? "client" : name, roles, options)
        : null;
  }

  /** Returns whether the given prefixes are valid limits for these roles. */
  private static boolean fit(List<String> roles, Map<String, List<String>> limits) {
    List<String> readable = limits.getOrDefault("prefixes", List.of("*"));
    List<String> writable = limits.getOrDefault("write-prefixes", List.of());
    return roles.contains("writer")
        ? writable.stream()
            .allMatch(
                each ->
                    each.startsWith("b64:")
                        || readable.stream().anyMatch(outer -> includes(outer, each)))
        : writable.isEmpty() && (limits.isEmpty() || roles.contains("reader"));
  }

  /** Returns whether the server opens all keys of the prefix {@code inner} for {@code outer}. */
  private static boolean includes(String outer, String inner) {
    if (outer.endsWith("*")) {
      return inner.startsWith(outer.substring(0, outer.length() - 1));
    }
    return inner.equals(outer)
        || inner.startsWith(outer.matches("(?s).*\\p{Punct}") ? outer : outer + "/");
  }

  private String describe(String token) {
    String hash = sha256(token);
    String roleNames = String.join(",", roles);
    String settings =
        """
        The token, for the client alone. It is not shown again:

        %s

        For the server, at the end of a file such as application.yml:

        ---
        varve:
          security:
            mode: token
            tokens:
              %s:
                sha256: %s
                roles: [%s]%s

        To rotate a token, keep the name and list this hash beside the old one until all clients
        have the new token:

                sha256: [<old hash>, %s]
        """
            .formatted(token, key(), hash, roleNames.replace(",", ", "), limitsInYaml(), hash);
    if (!name.matches("[a-z0-9]+")) { // a variable preserves neither case nor dashes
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
    StringBuilder all = new StringBuilder(settings).append(variables);
    for (var limit : limits.entrySet()) {
      String suffix = limit.getKey().replace("-", "").toUpperCase(Locale.ROOT);
      all.append("%s_%s=%s\n".formatted(variable, suffix, String.join(",", limit.getValue())));
    }
    return all.toString();
  }

  private String limitsInYaml() {
    StringBuilder lines = new StringBuilder();
    for (var limit : limits.entrySet()) {
      String prefixes = JsonMapper.shared().writeValueAsString(limit.getValue());
      lines.append("\n        %s: %s".formatted(limit.getKey(), prefixes));
    }
    return lines.toString();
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

  /** Uses only the JDK, because every command hashes the URL of its sign-in. */
  static String sha256(String token) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
