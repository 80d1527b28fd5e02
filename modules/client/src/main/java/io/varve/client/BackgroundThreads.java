package io.varve.client;

import java.util.concurrent.ThreadFactory;

/**
 * Starts the client's background threads, which are virtual threads on Java 21 and later. These
 * threads do not keep the JVM alive.
 */
final class BackgroundThreads {
  private static final ThreadFactory FACTORY =
      Runtime.version().feature() >= 21 ? virtualThreads() : Thread::new;

  private BackgroundThreads() {}

  static void start(String name, Runnable task) {
    create(name, task).start();
  }

  /** Creates a thread that is not started yet. */
  static Thread create(String name, Runnable task) {
    Thread thread = FACTORY.newThread(task);
    thread.setName(name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Creates a platform thread, for work that must not wait for the application's virtual threads.
   */
  static Thread createPlatform(String name, Runnable task) {
    Thread thread = new Thread(null, task, name, 0, /* inheritThreadLocals= */ false);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Returns {@code Thread.ofVirtual().factory()} by reflection, because this module is compiled for
   * Java 17.
   */
  private static ThreadFactory virtualThreads() {
    try {
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      return (ThreadFactory)
          Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Java 21 and newer have Thread.ofVirtual", e);
    }
  }
}
