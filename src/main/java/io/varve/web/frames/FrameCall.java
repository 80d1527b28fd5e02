package io.varve.web.frames;

import io.varve.client.internal.frames.Field;
import io.varve.client.internal.frames.Frame;
import io.varve.client.internal.frames.KeyPaths;
import io.varve.client.internal.frames.Opcode;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.security.Identity;
import io.varve.web.calls.MessageCall;
import io.varve.web.routing.DataRoute;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;

/** A call that has come as a frame. */
final class FrameCall extends MessageCall {
  private static final Pattern TRANSACTION = Pattern.compile("[0-9A-Za-z]{1,64}");

  /** The estimated heap of a call that waits, with the stack of its thread. */
  private static final int WAITING_BYTES = 4 << 10;

  /** The most bytes of a body in one frame, which limits how long other responses must wait. */
  private static final int PART_BYTES = 32 << 10;

  private final FrameConnection connection;
  private final Frame sent;
  private final Opcode opcode;
  private final Frame response;
  private @Nullable Key key;
  private boolean mayDefer;
  private boolean prefetches;
  private boolean isCharged;
  private boolean isFree;
  private @Nullable Consumer<Runnable> event;
  private @Nullable Step rest;

  /** Throws if the frame is no call. Then the client is at fault, and not its application. */
  FrameCall(FrameConnection connection, Frame sent) throws ProtocolException {
    Opcode known = Opcode.of(sent.code());
    if (known == null) {
      throw new ProtocolException("The opcode " + sent.code() + " is unknown.");
    }
    super(sent.body(), PART_BYTES, connection.openShare());
    this.connection = connection;
    this.sent = sent;
    this.opcode = known;
    this.response = new Frame(sent.id(), Frame.MORE);
    String transaction = sent.get(Field.TRANSACTION);
    if (opcode.takesKey() != (sent.get(Field.KEY) != null)
        || opcode.takesTransaction() != (transaction != null)
        || (transaction != null && !TRANSACTION.matcher(transaction).matches())) {
      throw new ProtocolException(
          "The key or the transaction does not fit the opcode " + sent.code() + ".");
    }
  }

  int id() {
    return sent.id();
  }

  /**
   * Whether this call can run without waiting. It is then deferred until its key is in memory, and
   * a write until it is logged.
   *
   * @param isAlone whether the call may as well read the disk itself, since it holds up no other
   */
  boolean prepareToRunAtOnce(boolean isAlone) {
    FrameServer.Services server = connection.services();
    String text = sent.get(Field.KEY);
    boolean isPlain =
        text != null
            && !text.isEmpty()
            && sent.get(Field.QUERY) == null
            && sent.get(Field.FENCE_KEY) == null
            && sent.get(Field.IF_MATCH) == null
            && sent.get(Field.IF_NONE_MATCH) == null;
    if (!isPlain
        || server.runner().needsOtherNodes(this)
        || !server.bulkheads().admitsAtOnce(isRead())) {
      return false;
    }
    boolean allowsDeferral = server.runner().allowsDeferral();
    if (isInMemory(isRead())) {
      mayDefer = allowsDeferral && !isRead();
      return mayDefer || isRead();
    }
    // A large value is not prefetched, so its read needs a thread if its place is known.
    prefetches =
        allowsDeferral
            && !isAlone
            && !opcode.takesTransaction()
            && !(isRead() && isInMemory(/* needsValue= */ false))
            && server.bulkheads().admitsAtOnce(/* isRead= */ true);
    mayDefer = prefetches && !isRead();
    return prefetches;
  }

  private boolean isInMemory(boolean needsValue) {
    try {
      return connection.services().transactions().isInMemory(key(), needsValue);
    } catch (StoreException _) {
      return false; // the operation gets the same error, and reports it
    }
  }

  /** Whether this call may wait for seconds without any fault. */
  boolean mayWaitLong() {
    return opcode == Opcode.ACQUIRE_LOCK
        || opcode == Opcode.CLAIM_JOBS
        || sent.get(Field.TURN_KEY) != null;
  }

  /**
   * Whether this call is so small and short that a full byte budget should not refuse it, like a
   * renewal.
   */
  boolean isSmall() {
    return sent.bytes() <= WAITING_BYTES / 2 && !mayWaitLong();
  }

  /** Decides whether the heap of a call that gets a thread counts against the byte budget. */
  void setCharged(boolean counts) {
    isCharged = counts;
    isFree = !counts;
  }

  /** Whether this call has a thread that the byte budget does not count. */
  boolean isFree() {
    return isFree;
  }

  @Override
  protected Identity authenticate() {
    return connection.authenticate(this);
  }

  @Override
  protected DataRoute operation() {
    if (isCharged) {
      budget().add(WAITING_BYTES + sent.bytes());
    }
    if (isRead()) {
      connection.awaitRoom();
    }
    String type = header(HttpHeaders.CONTENT_TYPE);
    if (method().equals("POST") && type == null) {
      sent.set(
          Field.CONTENT_TYPE,
          MediaType.APPLICATION_JSON_VALUE); // for a leader that gets the call as a request
    } else if (method().equals("POST") && !MediaType.APPLICATION_JSON_VALUE.equals(type)) {
      throw StoreErrors.of(ErrorCode.UNSUPPORTED_MEDIA_TYPE, "The body must be application/json.");
    }
    return connection.services().router().routeOf(opcode);
  }

  @Override
  public String method() {
    return opcode.method();
  }

  @Override
  public String path() {
    String transaction = sent.get(Field.TRANSACTION);
    String text = sent.get(Field.KEY);
    if (text != null) {
      return KeyPaths.path(
          transaction == null ? "/v1" : "/v1/transactions/" + transaction,
          text.getBytes(StandardCharsets.ISO_8859_1));
    }
    return transaction == null ? opcode.route() : opcode.route().replace("{id}", transaction);
  }

  @Override
  public Key key() {
    if (key == null) {
      key =
          Key.wrap(
              Objects.requireNonNull(sent.get(Field.KEY)).getBytes(StandardCharsets.ISO_8859_1));
    }
    return key;
  }

  @Override
  public String pathVariable(int segment) {
    return Objects.requireNonNull(sent.get(Field.TRANSACTION));
  }

  @Override
  public String contextPath() {
    return connection.peer().contextPath();
  }

  @Override
  public @Nullable String queryString() {
    return sent.get(Field.QUERY);
  }

  @Override
  public String remoteAddress() {
    return connection.peer().address();
  }

  @Override
  public List<String> headerNames() {
    List<String> names = sent.headerNames();
    if (connection.peer().authorization() != null) {
      names.add(HttpHeaders.AUTHORIZATION);
    }
    return names;
  }

  @Override
  public @Nullable String header(String name) {
    Field field = Field.of(name);
    if (field == null) {
      return name.equals(HttpHeaders.AUTHORIZATION) ? connection.peer().authorization() : null;
    }
    return sent.get(field);
  }

  @Override
  public List<String> headers(String name) {
    String value = header(name);
    return value == null ? List.of() : List.of(value);
  }

  @Override
  public boolean isAbandoned() {
    return connection.isClosed();
  }

  @Override
  public @Nullable String responseHeader(String name) {
    Field field = Field.of(name);
    return field == null ? null : response.get(field);
  }

  /** Sets the field for a header. The headers for browsers and caches have none. */
  @Override
  public void setHeader(String name, String value) {
    Field field = Field.of(name);
    if (field != null) {
      response.set(field, value);
    }
  }

  @Override
  public void addHeader(String name, String value) {
    setHeader(name, value);
  }

  @Override
  public boolean mayDefer() {
    return mayDefer;
  }

  @Override
  public boolean needsPrefetch() {
    return prefetches;
  }

  @Override
  public void defer(Consumer<Runnable> awaited, Step step) {
    event = awaited;
    rest = step;
  }

  @Override
  public boolean isDeferred() {
    return rest != null;
  }

  @Override
  protected void resumeLater(Consumer<Step> continuation) {
    Step step = Objects.requireNonNull(rest);
    rest = null;
    Runnable task = () -> continuation.accept(step);
    Runnable next = prefetches ? () -> runAfterPrefetch(task) : task;
    prefetches = false;
    Objects.requireNonNull(event).accept(() -> connection.submit(next));
  }

  private void runAfterPrefetch(Runnable task) {
    if (isInMemory(isRead()) && connection.services().bulkheads().admitsAtOnce(isRead())) {
      task.run();
      return;
    }
    EventLoop.start(
        () -> {
          if (isRead()) {
            connection.awaitRoom();
          }
          task.run();
        });
  }

  @Override
  protected void send(byte[] bytes, int offset, int count, boolean isLast) throws IOException {
    Frame frame = isLast ? response : new Frame(id(), Frame.MORE);
    frame.setBody(bytes, offset, count);
    if (isLast) {
      frame.setCode(status());
      connection.respond(this, frame);
    } else {
      connection.send(this, frame);
    }
  }

  @Override
  protected void abort() {
    connection.respond(this, new Frame(id(), Frame.ABORTED));
  }
}
