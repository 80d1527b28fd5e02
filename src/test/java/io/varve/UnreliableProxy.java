package io.varve;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A proxy that drops, delays and repeats whole requests, and drops and cuts responses. Like a load
 * balancer, it gives each connection to a random server, so it reaches the followers of a cluster.
 */
public final class UnreliableProxy implements AutoCloseable {
  /** The faults that can happen to a request. */
  public enum Fault {
    DROP_REQUEST,
    /** The server does its work, and the client sees its connection closed. */
    DROP_RESPONSE,
    /** The response ends within its body, so only some calls of a shared request get theirs. */
    CUT_RESPONSE,
    DELAY,
    /** The server gets the request twice in a row, and the client gets the second response. */
    REPEAT_AT_ONCE,
    REPEAT_CONCURRENTLY,
    /** The server gets a copy after later requests. */
    REPEAT_LATE,
    /**
     * The server gets the request only after the client has timed out and closed the connection.
     */
    HOLD
  }

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration LONGEST_DELAY = Duration.ofMillis(100);
  private static final int BACKLOG = 200;
  private static final int LONGEST_WATCH_BYTES = 2_000;

  /** A late request follows after each new request with a chance of one in this number. */
  private static final int LATE_ONE_IN = 16;

  private final List<Integer> serverPorts;
  private final List<Fault> faults;
  private final int oneIn;
  private final Random random;
  private final ServerSocket listener;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final Queue<RawMessage> late = new ConcurrentLinkedQueue<>();
  private final Set<Fault> faultsOfShared = ConcurrentHashMap.newKeySet();
  private final AtomicInteger responses = new AtomicInteger();
  private final AtomicInteger dropped = new AtomicInteger();
  private final AtomicInteger replayed = new AtomicInteger();
  private final AtomicInteger conflicts = new AtomicInteger();
  private final AtomicInteger shared = new AtomicInteger();

  /** Listens on a free port, and causes one of {@code faults} for one request in {@code oneIn}. */
  public UnreliableProxy(List<Integer> serverPorts, EnumSet<Fault> faults, int oneIn, long seed)
      throws IOException {
    this.serverPorts = List.copyOf(serverPorts);
    this.faults = List.copyOf(faults);
    this.oneIn = oneIn;
    this.random = new Random(seed);
    this.listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().name("proxy").start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Returns the address for clients. */
  public URI uri() {
    return URI.create("http://127.0.0.1:" + port());
  }

  /** Responses of the server. */
  int responses() {
    return responses.get();
  }

  /** Those that no client saw. */
  int dropped() {
    return dropped.get();
  }

  /** Those that the server had given before. */
  int replayed() {
    return replayed.get();
  }

  /** Those that told of a conflict. */
  int conflicts() {
    return conflicts.get();
  }

  /** Returns the number of requests to {@code /v1/calls} that a server has accepted. */
  public int shared() {
    return shared.get();
  }

  /** Whether each fault has happened to a request to {@code /v1/calls}. */
  boolean hasCausedEachFaultToSharedRequest() {
    return faultsOfShared.containsAll(faults);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Thread.ofVirtual().start(() -> serve(client));
      } catch (IOException _) {
        // It is closed.
      }
    }
  }

  private Socket connect() throws IOException {
    int port = serverPorts.get(random.nextInt(serverPorts.size()));
    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
    server.setSoTimeout((int) PATIENCE.toMillis());
    server.setTcpNoDelay(true);
    return server;
  }

  /** Carries requests and responses to and fro, one at a time, until one side ends. */
  private void serve(Socket client) {
    try (client;
        Socket server = connect()) {
      open.add(client);
      client.setTcpNoDelay(true);
      InputStream requests = new BufferedInputStream(client.getInputStream());
      InputStream replies = new BufferedInputStream(server.getInputStream());
      boolean goesOn = true;
      while (goesOn) {
        RawMessage request = RawMessage.readRequest(requests);
        if (request == null) {
          return;
        }
        Fault fault = chooseFault(request);
        if (fault != null && !disturb(request, fault, requests)) {
          return;
        }
        server.getOutputStream().write(request.bytes());
        RawMessage response = RawMessage.readResponse(replies, request.method());
        if (response != null && isShared(request) && response.status() == 200) {
          shared.incrementAndGet();
        }
        goesOn = response != null && pass(response, fault, client);
        if (goesOn && response != null && response.isEndless()) {
          passUntilCut(replies, client);
          return;
        }
        if (fault == Fault.REPEAT_LATE) {
          late.add(request);
        } else if (random.nextInt(LATE_ONE_IN) == 0) {
          Optional.ofNullable(late.poll())
              .ifPresent(old -> Thread.ofVirtual().start(() -> sendCopy(old)));
        }
      }
    } catch (IOException _) {
      // One of them is gone; the other one finds its connection closed.
    } finally {
      open.remove(client);
    }
  }

  private static boolean isShared(RawMessage request) {
    return new String(request.bytes(), StandardCharsets.ISO_8859_1).startsWith("POST /v1/calls ");
  }

  private @Nullable Fault chooseFault(RawMessage request) {
    if (random.nextInt(oneIn) != 0) {
      return null;
    }
    Fault fault = faults.get(random.nextInt(faults.size()));
    if (isShared(request)) {
      faultsOfShared.add(fault);
    }
    return fault;
  }

  /** Causes the part of a fault that precedes the request, and returns whether to forward it. */
  private boolean disturb(RawMessage request, Fault fault, InputStream client) throws IOException {
    switch (fault) {
      case DELAY -> LockSupport.parkNanos(random.nextLong(LONGEST_DELAY.toNanos()));
      case REPEAT_AT_ONCE -> sendCopy(request);
      case REPEAT_CONCURRENTLY -> Thread.ofVirtual().start(() -> sendCopy(request));
      case HOLD -> {
        try {
          client.transferTo(OutputStream.nullOutputStream());
        } finally {
          late.add(request);
        }
      }
      case DROP_REQUEST, DROP_RESPONSE, CUT_RESPONSE, REPEAT_LATE -> {}
    }
    return fault != Fault.DROP_REQUEST && fault != Fault.HOLD;
  }

  /** Sends a request on a connection of its own, and discards the response. */
  private void sendCopy(RawMessage request) {
    try (Socket server = connect()) {
      server.getOutputStream().write(request.bytes());
      RawMessage.readResponse(new BufferedInputStream(server.getInputStream()), request.method());
    } catch (IOException _) {
      // The server was killed.
    }
  }

  /** Whether the connection goes on. */
  private boolean pass(RawMessage response, @Nullable Fault fault, Socket client)
      throws IOException {
    responses.incrementAndGet();
    if (response.header("Idempotency-Replayed").equals("true")) {
      replayed.incrementAndGet();
    }
    if (response.code().equals("TRANSACTION_CONFLICT")) {
      conflicts.incrementAndGet();
    }
    if (fault == Fault.DROP_RESPONSE) {
      dropped.incrementAndGet();
      return false;
    }
    int cut = fault == Fault.CUT_RESPONSE ? 1 + random.nextInt(response.body().length + 1) : 0;
    client.getOutputStream().write(response.bytes(), 0, response.bytes().length - cut);
    return cut == 0 && !response.isLast();
  }

  /** Passes the body of a watch on, and ends it at any byte. */
  private void passUntilCut(InputStream body, Socket client) throws IOException {
    int left = random.nextInt(LONGEST_WATCH_BYTES);
    for (int next = body.read(); next >= 0 && left-- > 0; next = body.read()) {
      client.getOutputStream().write(next);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket client : open) {
      client.close();
    }
  }
}
