package io.varve.installation;

import io.varve.aging.Account;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs the {@link Installation} for {@code modules/system-tests/installation}. */
@SuppressWarnings("SystemOut") // a program for a terminal
final class InstallationProgram {
  private static final Duration LIFETIME = Duration.ofHours(8);

  private InstallationProgram() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.setProperty("logging.level.root", "error"); // for the server that ages the store
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    Path directory = Files.createTempDirectory(Path.of("target"), "installation-");
    System.out.println("Starting in " + directory + ". The first start takes a few minutes.");
    try (Installation installation = Installation.start(directory)) {
      for (String id : Installation.NODES) {
        System.out.printf(
            "Node %s: %s, process %s%n", id, installation.url(id), installation.node(id).pid());
      }
      System.out.printf("nginx: %s%nTo use the command line, run one of:%n", installation.url());
      for (Account account : Account.values()) {
        String variables =
            "export VARVE_URL=%s VARVE_CACERT='%s' VARVE_TOKEN=%s%n"
                .formatted(installation.url(), installation.authority("proxy"), account.token());
        Path file = Files.writeString(directory.resolve(account.id() + ".env"), variables);
        System.out.println("  source " + file);
      }
      System.out.printf(
          "Or unset VARVE_TOKEN, and sign in with any password as a person of %s.%n",
          directory.resolve("people.json"));
      Thread.sleep(LIFETIME);
    }
  }
}
