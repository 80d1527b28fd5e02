package io.varve.bench.watch;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;

/** Many watchers on one thread, which count events and how long after its commit each came. */
final class Watchers implements AutoCloseable {
  private static final byte[] MARK = "\"value\":\"".getBytes(StandardCharsets.US_ASCII);
  private static final long MAX_NANOS = 600_000_000_000L;

  private final WatchedServer server;
  private final AtomicLongArray commits;
  private final Selector selector;
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 18);
  private final Thread thread = Thread.ofPlatform().name("watchers").daemon().unstarted(this::run);
  private final int count;

  private volatile int ready;
  private volatile boolean isClosed;
  private volatile boolean isLost;

  /** Guarded by this. */
  private Histogram delays = new Histogram(MAX_NANOS, 3);

  /** What may be the beginning of an event. */
  private static final class Stream {
    private byte[] rest = {};
    private boolean isReady;
  }

  /**
   * Connects {@code count} watchers, of the key that {@code keys} has for each. {@code commits} has
   * when each number was acknowledged, in nanoseconds; 0 before that.
   */
  Watchers(
      WatchedServer server, URI url, int count, IntFunction<String> keys, AtomicLongArray commits)
      throws IOException {
    this.server = server;
    this.commits = commits;
    this.selector = Selector.open();
    this.count = count;
    InetSocketAddress address = new InetSocketAddress(url.getHost(), url.getPort());
    for (int i = 0; i < count; i++) {
      SocketChannel channel = SocketChannel.open(address);
      byte[] request = server.watch(keys.apply(i)).getBytes(StandardCharsets.US_ASCII);
      channel.write(ByteBuffer.wrap(request));
      channel.configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ, new Stream());
    }
    thread.start();
  }

  /** Waits until all of them watch. */
  void awaitReady() throws InterruptedException {
    while (ready < count) {
      if (isLost) {
        throw new IllegalStateException("The server has refused or ended a watch.");
      }
      Thread.sleep(10);
    }
  }

  /** The delays since this was asked last, in nanoseconds. */
  synchronized Histogram takeDelays() {
    if (isLost) {
      throw new IllegalStateException("The server has refused or ended a watch.");
    }
    Histogram taken = delays;
    delays = new Histogram(MAX_NANOS, 3);
    return taken;
  }

  private void run() {
    try (selector) {
      while (!isClosed) {
        selector.select(key -> read((SocketChannel) key.channel(), (Stream) key.attachment()));
      }
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    } catch (IOException e) {
      isLost = true;
    }
  }

  private void read(SocketChannel channel, Stream stream) {
    buffer.clear().put(stream.rest);
    try {
      if (channel.read(buffer) < 0) {
        channel.close();
        isLost = true;
        return;
      }
    } catch (IOException e) {
      isLost = true;
      return;
    }
    if (!stream.isReady) {
      stream.isReady = true;
      if (!new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1)
          .startsWith("HTTP/1.1 200")) {
        isLost = true;
      }
      ready++;
    }
    int used = count(buffer.array(), buffer.position());
    stream.rest = Arrays.copyOfRange(buffer.array(), used, buffer.position());
  }

  /** Counts the events among so many bytes; where the rest begins, which is short. */
  private synchronized int count(byte[] bytes, int end) {
    long now = System.nanoTime();
    int eventBytes = MARK.length + server.valueBytes();
    int at = 0;
    while (at + eventBytes <= end) {
      if (Arrays.equals(bytes, at, at + MARK.length, MARK, 0, MARK.length)) {
        long committed = commits.get((int) server.number(bytes, at + MARK.length));
        delays.recordValue(committed == 0 ? 0 : Math.max(0, now - committed));
        at += eventBytes;
      } else {
        at++;
      }
    }
    return at;
  }

  @Override
  public void close() {
    isClosed = true;
    selector.wakeup();
  }
}
