package io.varve.testserver;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The main class of the child process. It runs the server until its standard input ends, which also
 * happens if the JVM of the tests is killed. Only this class file is copied to the child, so it may
 * use nothing but the JDK.
 */
final class ServerMain {
  /** How the name of the directory begins that has all files of the child, and nothing else. */
  static final String DIRECTORY_PREFIX = "varve-test-";

  private ServerMain() {}

  public static void main(String[] arguments) throws ReflectiveOperationException {
    Thread watchdog = new Thread(ServerMain::endWithParent, "varve-test-parent");
    watchdog.setDaemon(true);
    watchdog.start();
    Class.forName("org.springframework.boot.loader.launch.JarLauncher")
        .getMethod("main", String[].class)
        .invoke(null, (Object) arguments);
  }

  private static void endWithParent() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // The parent is gone in this case too.
    }
    File directory = new File(System.getProperty("java.io.tmpdir"));
    if (directory.getName().startsWith(DIRECTORY_PREFIX)) {
      delete(directory);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void delete(File file) {
    File[] children = file.listFiles();
    for (File child : children == null ? new File[0] : children) {
      delete(child);
    }
    boolean unused = file.delete();
  }
}
