package io.varve.bench.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntBinaryOperator;

/**
 * The network before one node: others reach it here. What is cut stands still, as packets that are
 * lost do; nobody is told, and the connections go on when it is mended. Thread-safe.
 */
final class Link implements AutoCloseable {
  private static final int BACKLOG = 64;
  private static final int BUFFER_BYTES = 64 << 10;

  private final int node;
  private final int port;
  private final ServerSocket listener;
  private final IntBinaryOperator nodeOfConnection;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  /** Nodes from which nothing arrives here, and to which nothing goes. */
  private final Set<Integer> deafTo = ConcurrentHashMap.newKeySet();

  private final Set<Integer> muteTo = ConcurrentHashMap.newKeySet();

  /**
   * Listens for a node.
   *
   * @param node its number
   * @param port where it really listens
   * @param nodeOfConnection finds the node that has connected from one port to another; 0 if none
   */
  Link(int node, int port, IntBinaryOperator nodeOfConnection) throws IOException {
    this.node = node;
    this.port = port;
    this.nodeOfConnection = nodeOfConnection;
    this.listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().name("link-" + node).start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Loses what {@code from} sends to this node, whichever of them has opened the connection. */
  void cutFrom(int from) {
    deafTo.add(from);
  }

  /** Loses what this node sends to {@code to} on connections that lead here. */
  void cutTo(int to) {
    muteTo.add(to);
  }

  void mend() {
    synchronized (this) {
      deafTo.clear();
      muteTo.clear();
      notifyAll();
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket caller = listener.accept();
        Thread.ofVirtual().start(() -> connect(caller));
      } catch (IOException _) {
        // It is closed.
      }
    }
  }

  private void connect(Socket caller) {
    int from = nodeOfConnection.applyAsInt(caller.getPort(), port());
    if (from == 0) {
      close(caller); // it would survive each cut; a node connects again
      return;
    }
    awaitMended(deafTo, from);
    try {
      Socket called = new Socket(InetAddress.getLoopbackAddress(), port);
      called.setTcpNoDelay(true);
      caller.setTcpNoDelay(true);
      open.add(caller);
      open.add(called);
      Thread.ofVirtual().start(() -> carry(called, caller, muteTo, from));
      carry(caller, called, deafTo, from);
    } catch (IOException _) {
      close(caller); // nobody listens
    }
  }

  private void carry(Socket source, Socket target, Set<Integer> cut, int other) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = source.getInputStream();
      OutputStream out = target.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        awaitMended(cut, other);
        out.write(buffer, 0, read);
      }
    } catch (IOException _) {
      // One of them is gone.
    } finally {
      close(source);
      close(target);
    }
  }

  private synchronized void awaitMended(Set<Integer> cut, int other) {
    try {
      while (cut.contains(other) && !listener.isClosed()) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void close(Socket socket) {
    open.remove(socket);
    try {
      socket.close();
    } catch (IOException _) {
      // It is gone in any case.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    mend();
    open.forEach(this::close);
  }

  @Override
  public String toString() {
    return "link of node " + node;
  }
}
