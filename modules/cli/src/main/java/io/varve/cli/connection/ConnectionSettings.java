package io.varve.cli.connection;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.client.VarveClient;
import io.varve.client.internal.TextReader;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The address of a server, and the credentials for it.
 *
 * @param urls the address, or those of several nodes of a cluster; never empty
 * @param token the bearer token to send, or null
 * @param tokenFile the file that the token came from, if it can be read again; otherwise null
 * @param tls the files for a URL with https
 * @param logins the directory with the tokens of {@code varve login}
 */
public record ConnectionSettings(
    List<URI> urls,
    @Nullable String token,
    @Nullable Path tokenFile,
    TlsFiles tls,
    Path logins,
    InstantSource clock) {
  private static final String DEFAULT_URL = "http://localhost:8080";
  private static final String DEFAULT_PROFILE = "default";
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

  public ConnectionSettings {
    if (token != null && !TOKEN.matcher(token).matches()) { // HttpRequest's error would quote it
      throw CommandException.usage(
          "The token may contain only letters, digits and -._~+/. Check VARVE_TOKEN or the token"
              + " file.");
    }
  }

  /**
   * Builds the settings from the command-line options, then from the environment, and then from a
   * profile.
   *
   * <p>The credentials of a profile are sent only to the server of that profile. For this reason, a
   * named profile makes the command ignore the environment variables, and the default profile is
   * ignored if a URL is given in any other way.
   */
  public static ConnectionSettings of(
      @Nullable String url,
      @Nullable Path tokenFile,
      TlsFiles tlsOptions,
      @Nullable String profile,
      Map<String, String> environment,
      InstantSource clock) {
    if (url != null && profile != null) {
      throw CommandException.usage("Specify --url or --profile, not both.");
    }
    Map<String, String> variables = profile == null ? environment : Map.of();
    String address = url == null ? variables.get("VARVE_URL") : url;
    Map<String, String> saved = address == null ? profile(profile, environment) : Map.of();
    String token = variables.get("VARVE_TOKEN");
    Path file = tokenFile == null && token == null ? path(saved.get("token-file")) : tokenFile;
    var settings =
        new ConnectionSettings(
            parse(address == null ? saved.getOrDefault("url", DEFAULT_URL) : address),
            file == null ? token : read(file),
            file != null && Files.isRegularFile(file) ? file : null,
            tlsOptions
                .or(tlsFiles(variables, "VARVE_CACERT", "VARVE_CERT", "VARVE_KEY"))
                .or(tlsFiles(saved, "cacert", "cert", "key")),
            settingsFile(environment).resolveSibling("logins"),
            clock);
    if (!tlsOptions.isEmpty() && !settings.usesTls()) {
      throw CommandException.usage(
          "--cacert, --cert and --key need a URL that begins with https://.");
    }
    return settings;
  }

  /**
   * Creates a client, which the caller closes.
   *
   * @param discoversNodes whether it looks for the other nodes of a cluster
   */
  public VarveClient connect(boolean discoversNodes) {
    VarveClient.Builder builder =
        VarveClient.builder(urls.getFirst(), urls.subList(1, urls.size()).toArray(URI[]::new));
    SSLContext context = sslContext();
    if (context != null) {
      builder.sslContext(context);
    }
    if (tokenFile != null) {
      builder.tokenFile(tokenFile);
    } else if (token != null) {
      builder.token(token);
    } else if (isSignedIn()) {
      builder.token(this::tokenOfLogin);
    }
    return builder.discoverNodes(discoversNodes).build();
  }

  /** An outage must not end a watch, and the client retries only after an I/O failure. */
  private String tokenOfLogin() {
    try {
      return login().token();
    } catch (CommandException e) {
      throw e.exitCode() == ExitCode.UNAVAILABLE ? new UncheckedIOException(new IOException(e)) : e;
    }
  }

  /** Returns the sign-in to this server, which may not have happened yet. */
  public Login login() {
    return new Login(urls, this::sslContext, logins, clock);
  }

  /** Whether a token or a certificate is given, either of which takes precedence over a sign-in. */
  public boolean hasCredentials() {
    return token != null || (usesTls() && tls.certificate() != null);
  }

  boolean isSignedIn() {
    return !hasCredentials() && Files.isDirectory(logins) && login().exists();
  }

  /** Returns the token to send now, or null. */
  public @Nullable String currentToken() {
    return isSignedIn() ? login().token() : tokenFile == null ? token : read(tokenFile);
  }

  /** Returns the context of the TLS files, or null if the JDK's default applies. */
  public @Nullable SSLContext sslContext() {
    return usesTls() && !tls.isEmpty() ? tls.read() : null;
  }

  boolean usesTls() {
    return "https".equalsIgnoreCase(urls.getFirst().getScheme());
  }

  /**
   * Returns the settings of the named profile, or of the default profile if {@code name} is null.
   * The profile name is removed from the start of each key.
   */
  private static Map<String, String> profile(
      @Nullable String name, Map<String, String> environment) {
    String prefix = (name == null ? DEFAULT_PROFILE : name) + '.';
    Path file = settingsFile(environment);
    Properties all = new Properties();
    try {
      all.load(new StringReader(Files.exists(file) ? TextReader.textOf(file) : ""));
    } catch (IOException e) {
      throw CommandException.usage("Cannot read " + file + ": " + e.getMessage());
    }
    Map<String, String> profile = new HashMap<>();
    for (String setting : all.stringPropertyNames()) {
      if (setting.startsWith(prefix)) {
        profile.put(setting.substring(prefix.length()), all.getProperty(setting).strip());
      }
    }
    if (name != null && !profile.containsKey("url")) {
      throw CommandException.usage("There is no " + name + ".url in " + file + '.');
    }
    return profile;
  }

  private static TlsFiles tlsFiles(
      Map<String, String> settings, String authorities, String certificate, String key) {
    return new TlsFiles(
        path(settings.get(authorities)), path(settings.get(certificate)), path(settings.get(key)));
  }

  private static @Nullable Path path(@Nullable String name) {
    return name == null || name.isEmpty() ? null : Path.of(name);
  }

  private static List<URI> parse(String addresses) {
    List<URI> urls =
        Stream.of(addresses.split(",", -1)).map(String::strip).map(URI::create).toList();
    if (urls.stream().anyMatch(url -> !url.isAbsolute() || url.getRawAuthority() == null)) {
      throw CommandException.usage(
          "The URL of the server needs a scheme and a host, such as " + DEFAULT_URL + '.');
    }
    return urls;
  }

  private static Path settingsFile(Map<String, String> environment) {
    String directory = environment.get("XDG_CONFIG_HOME");
    return (directory == null || directory.isEmpty()
            ? Path.of(environment.getOrDefault("HOME", ""), ".config")
            : Path.of(directory))
        .resolve(Path.of("varve", "config.properties"));
  }

  private static String read(Path tokenFile) {
    try {
      return TextReader.textOf(tokenFile).strip();
    } catch (IOException _) {
      throw CommandException.usage(
          "Cannot read the token file " + tokenFile + ". Check its path and permissions.");
    }
  }

  /** Returns a description that omits the token. */
  @Override
  public String toString() {
    return "Connection" + urls;
  }
}
