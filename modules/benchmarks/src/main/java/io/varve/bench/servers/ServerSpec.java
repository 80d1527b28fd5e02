package io.varve.bench.servers;

import io.varve.bench.measure.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * A server that the command line names.
 *
 * @param command starts it, as words of the shell; settings are appended
 */
record ServerSpec(String name, ServerKind kind, String command) {
  private static final Pattern VARVE = Pattern.compile("([\\w.-]+)=(.+)");
  private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");

  static ServerSpec parse(String argument) {
    Matcher varve = VARVE.matcher(argument);
    if (varve.matches()) {
      return new ServerSpec(varve.group(1), ServerKind.VARVE, varve.group(2));
    }
    return switch (argument) {
      case "postgresql" -> new ServerSpec(argument, ServerKind.POSTGRESQL, "postgres");
      case "valkey" -> new ServerSpec(argument, ServerKind.VALKEY, "valkey-server");
      case "etcd" -> new ServerSpec(argument, ServerKind.ETCD, "etcd");
      default -> throw new TypeConversionException("There is no server '" + argument + "'.");
    };
  }

  /** Returns this peer with its program in {@code directory}. Other servers are unchanged. */
  ServerSpec locatedIn(Path directory) {
    String program = "'" + directory.toAbsolutePath() + "'/" + command;
    return kind.isJava() ? this : new ServerSpec(name, kind, program);
  }

  /** Returns the version of a peer, or an empty string for other servers. */
  String version() throws IOException {
    if (kind.isJava()) {
      return "";
    }
    Matcher version = VERSION.matcher(Programs.run("bash", "-c", command + " --version"));
    return version.find() ? version.group() : "";
  }
}
