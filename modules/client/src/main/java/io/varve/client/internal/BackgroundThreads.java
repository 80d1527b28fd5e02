package io.varve.client.internal;

/**
 * Starts the client's background threads, which do not keep the JVM alive. They are platform
 * threads, because a virtual thread would not run while the virtual threads of the application
 * compute.
 */
public final class BackgroundThreads {

  private BackgroundThreads() {}

  public static void start(String name, Runnable task) {
    create(name, task).start();
  }

  /** Creates a thread that is not started yet. */
  public static Thread create(String name, Runnable task) {
    Thread thread = new Thread(null, task, name, 0, /* inheritThreadLocals= */ false);
    thread.setDaemon(true);
    return thread;
  }
}
