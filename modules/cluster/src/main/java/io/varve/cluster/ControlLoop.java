package io.varve.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.varve.cluster.control.Action;
import io.varve.cluster.control.ControlSettings;
import io.varve.cluster.control.Event;
import io.varve.cluster.control.NodeController;
import io.varve.cluster.control.NodeStatus;
import io.varve.cluster.control.NodeView;
import io.varve.cluster.control.Outcome;
import io.varve.cluster.model.MemberState;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link NodeController} of this node on one thread, with the only timer for control. That
 * thread waits for neither the disk nor the network, so it notices when they hang. Thread-safe.
 */
final class ControlLoop {
  private static final Logger log = LoggerFactory.getLogger(ControlLoop.class);

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final Map<Long, CompletableFuture<Outcome>> requests = new ConcurrentHashMap<>();
  private final AtomicLong requestIds = new AtomicLong();
  private final ExecutorService workers =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().name("varve-cluster-worker-", 1).daemon().factory());

  /**
   * The workers that read whole stores. Others are not interrupted, which would close their files.
   */
  private final Map<Action, Future<?>> interruptible = new HashMap<>();

  private final CompletableFuture<NodeStatus> started = new CompletableFuture<>();
  private final CompletableFuture<NodeStatus> ended = new CompletableFuture<>();
  private volatile NodeStatus status = NodeStatus.of(MemberState.STARTING);

  NodeStatus status() {
    return status;
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  /** Starts the thread, and returns after the first step. */
  void start(ControlSettings settings, Supplier<NodeView> views, NodeWorker worker) {
    var controller = new NodeController(settings, views.get(), new Random(System.nanoTime()));
    Thread.ofPlatform()
        .name("varve-cluster-control")
        .daemon()
        .start(() -> run(controller, views, worker));
    var _ = started.join();
  }

  /** Makes the controller look at its node now. */
  void wake() {
    if (events.isEmpty()) {
      events.add(new Event.Tick());
    }
  }

  /** Passes a request to the controller, waits for its end, and throws its failure. */
  void request(LongFunction<Event.Request> withId) {
    long id = requestIds.incrementAndGet();
    var response = new CompletableFuture<Outcome>();
    requests.put(id, response);
    events.add(withId.apply(id));
    var _ = CompletableFuture.anyOf(response, ended).join();
    if (!response.isDone()) {
      throw StoreErrors.shuttingDown().withUnknownOutcome();
    } else if (response.join() instanceof Outcome.Failed(var cause)) {
      throw cause;
    }
  }

  private void run(NodeController controller, Supplier<NodeView> views, NodeWorker worker) {
    long startNanos = System.nanoTime();
    try {
      for (long delayMs = 0; status.state() != MemberState.CLOSED; ) {
        Event event =
            requireNonNullElseGet(events.poll(delayMs, TimeUnit.MILLISECONDS), Event.Tick::new);
        var result =
            controller.step(
                event, views.get(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        status = result.status();
        started.complete(status);
        result.actions().forEach(action -> dispatch(action, worker));
        delayMs = result.delayMs();
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      log.error(
          "The controller of this node has failed, so the node leaves its cluster. Restart the"
              + " process, and report this error",
          e);
      status = NodeStatus.of(MemberState.FAILED);
      worker.stopServer();
    } finally {
      interruptible.values().forEach(each -> each.cancel(true));
      workers.shutdown();
      started.complete(status);
      ended.complete(status);
    }
  }

  private void dispatch(Action action, NodeWorker worker) {
    if (action instanceof Action.Log(var level, String message)) {
      log.atLevel(level).log("{}", message);
    } else if (action instanceof Action.Respond(long id, Outcome outcome)) {
      requireNonNull(requests.remove(id)).complete(outcome);
    } else {
      Future<?> task = workers.submit(() -> perform(action, worker));
      if (action == Action.Task.FETCH_COPY || action == Action.Task.COMPARE_STORES) {
        interruptible.put(action, task);
      }
    }
  }

  private void perform(Action action, NodeWorker worker) {
    Outcome outcome;
    try {
      outcome = worker.perform(action);
    } catch (InterruptedException | RuntimeException | Error e) { // else its lane would stay busy
      log.debug("{} has failed", action, e);
      outcome =
          new Outcome.Failed(e instanceof StoreException own ? own : new IllegalStateException(e));
    }
    events.add(new Event.Completed(action, outcome));
  }

  /** Ends the thread of a started loop. Actions that are under way may end later. */
  void close() {
    events.add(new Event.Close());
    var _ = ended.join();
  }
}
