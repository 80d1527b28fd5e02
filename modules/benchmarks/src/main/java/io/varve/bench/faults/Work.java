package io.varve.bench.faults;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that write and read through any node for as long as it is open. Thread-safe. */
final class Work implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long PAUSE_MS = 20;
  private static final int BAD_REQUEST = 400;
  private static final int FAILED = 500;

  private final Group group;
  private final Lists lists;
  private final Bank bank;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private final AtomicLong unknown = new AtomicLong();

  /** When the last write began that was acknowledged. */
  private final AtomicLong lastBegunNanos = new AtomicLong(Long.MIN_VALUE);

  private volatile boolean isOver;

  /** One step of a client. */
  interface Step {
    void run(Client client) throws IOException;
  }

  /** A client of the group: each call goes to a node that is chosen at random. */
  final class Client {
    private final SplittableRandom random;

    Client(long seed) {
      random = new SplittableRandom(seed);
    }

    int nextInt(int bound) {
      return random.nextInt(bound);
    }

    HttpResponse<String> send(HttpRequest.Builder request, String path) throws IOException {
      Node node = group.nodes().get(random.nextInt(group.nodes().size()));
      try {
        HttpResponse<String> answer =
            group
                .client()
                .send(
                    request.uri(node.uri(path)).timeout(TIMEOUT).build(),
                    HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() == BAD_REQUEST || answer.statusCode() == FAILED) {
          wrong("Node " + node.id() + " answered to a valid request: " + answer.body());
        }
        return answer;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException(e);
      }
    }

    HttpResponse<String> get(String path) throws IOException {
      return send(HttpRequest.newBuilder().GET(), path);
    }

    HttpResponse<String> post(String path, String json) throws IOException {
      return send(
          HttpRequest.newBuilder()
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(json)),
          path);
    }

    /** Notes that a write which began at {@code begunNanos} was acknowledged. */
    void acknowledged(long begunNanos) {
      lastBegunNanos.accumulateAndGet(begunNanos, Math::max);
    }

    /** Notes a write that was not answered. */
    void noAnswer(IOException cause) {
      if (!(cause instanceof ConnectException)) { // else it was not even sent
        unknownOutcome();
      }
    }

    void unknownOutcome() {
      unknown.incrementAndGet();
    }

    /** Notes an answer that should not have been given. */
    void wrong(String what) {
      wrong.add(what);
    }
  }

  /** Begins with {@code clients} of each kind. */
  Work(Group group, int clients, long seed) {
    this.group = group;
    this.lists = new Lists();
    this.bank = new Bank();
    bank.open(new Client(seed));
    for (int i = 0; i < clients; i++) {
      start(lists::append, seed + 4L * i + 1);
      start(lists::read, seed + 4L * i + 2);
      start(bank::transfer, seed + 4L * i + 3);
      start(bank::audit, seed + 4L * i + 4);
    }
  }

  private void start(Step step, long seed) {
    Client client = new Client(seed);
    threads.add(
        Thread.ofVirtual()
            .start(
                () -> {
                  while (!isOver) {
                    try {
                      step.run(client);
                    } catch (IOException _) {
                      pause(); // the node is gone
                    }
                  }
                }));
  }

  static void pause() {
    try {
      Thread.sleep(PAUSE_MS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** When the last write began that was acknowledged; {@link System#nanoTime}. */
  long lastBegunNanos() {
    return lastBegunNanos.get();
  }

  /** Writes that were acknowledged. */
  long acknowledged() {
    return lists.acknowledged() + bank.transfers();
  }

  /** Writes of which nobody knows. */
  long unknown() {
    return unknown.get();
  }

  /** Reads of lists and of the whole bank that were right. */
  long reads() {
    return lists.reads() + bank.audits();
  }

  /** What was wrong so far. */
  List<String> wrong() {
    return List.copyOf(wrong);
  }

  /** Ends the clients, and compares all that is there with all that was acknowledged. */
  List<String> end() throws IOException {
    close();
    Client last = new Client(0);
    lists.check(last);
    bank.audit(last);
    return wrong();
  }

  @Override
  public void close() {
    isOver = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
