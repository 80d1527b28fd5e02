package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The address of a server, and the token for it.
 *
 * @param urls the address, or those of several nodes of a cluster; never empty
 * @param token the bearer token to send, or null
 */
record ConnectionSettings(List<URI> urls, @Nullable String token) {
  private static final String DEFAULT_URL = "http://localhost:8080";
  private static final String DEFAULT_PROFILE = "default";
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

  ConnectionSettings {
    if (token != null && !TOKEN.matcher(token).matches()) { // HttpRequest's error would quote it
      throw new CommandException(
          ExitCode.USAGE,
          "The token may contain only letters, digits and -._~+/. Check VARVE_TOKEN or the token"
              + " file.");
    }
  }

  /*
   * A token goes only where it was meant for: that of a profile is sent to the server of this
   * profile alone. So a named profile determines both address and token, and the default profile is
   * ignored as soon as another address is given.
   */
  static ConnectionSettings of(
      @Nullable String url,
      @Nullable Path tokenFile,
      @Nullable String profile,
      Map<String, String> environment) {
    String address = url == null && profile == null ? environment.get("VARVE_URL") : url;
    String token = profile == null ? environment.get("VARVE_TOKEN") : null;
    Path file = tokenFile;
    if (address == null) {
      String name = profile == null ? DEFAULT_PROFILE : profile;
      Properties settings = settings(environment);
      address = settings.getProperty(name + ".url");
      if (address == null && profile != null) {
        throw new CommandException(
            ExitCode.USAGE, "There is no " + name + ".url in " + settingsFile(environment) + '.');
      }
      String named = settings.getProperty(name + ".token-file");
      file = file == null && token == null && named != null ? Path.of(named) : file;
    } else if (profile != null) {
      throw new CommandException(ExitCode.USAGE, "Specify --url or --profile, not both.");
    }
    return new ConnectionSettings(
        parse(address == null ? DEFAULT_URL : address), file == null ? token : read(file));
  }

  private static List<URI> parse(String addresses) {
    return Stream.of(addresses.split(",", -1)).map(String::strip).map(URI::create).toList();
  }

  private static Path settingsFile(Map<String, String> environment) {
    String directory = environment.get("XDG_CONFIG_HOME");
    return (directory == null || directory.isEmpty()
            ? Path.of(environment.getOrDefault("HOME", ""), ".config")
            : Path.of(directory))
        .resolve(Path.of("varve", "config.properties"));
  }

  private static Properties settings(Map<String, String> environment) {
    Properties settings = new Properties();
    Path file = settingsFile(environment);
    if (Files.exists(file)) {
      try (Reader reader = Files.newBufferedReader(file)) {
        settings.load(reader);
      } catch (IOException e) {
        throw new CommandException(ExitCode.USAGE, "Cannot read " + file + ": " + e.getMessage());
      }
    }
    return settings;
  }

  private static String read(Path tokenFile) {
    try {
      return Files.readString(tokenFile).strip();
    } catch (IOException _) { // its message may quote the content
      throw new CommandException(
          ExitCode.USAGE,
          "Cannot read the token file " + tokenFile + ". Check its path and permissions.");
    }
  }

  /** Leaves out the token. */
  @Override
  public String toString() {
    return "Connection" + urls;
  }
}
