package io.varve.cluster.peer;

import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardRequest.KindCase;
import io.varve.cluster.proto.ForwardResponse;
import io.varve.cluster.proto.ForwardResponse.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the calls that other nodes forward, each on a virtual thread. Thread-safe. */
public final class ForwardingService {
  private static final Logger log = LoggerFactory.getLogger(ForwardingService.class);

  private static final ThreadFactory THREADS = Thread.ofVirtual().name("varve-forwarded").factory();

  /** How long a part waits until the client of the other node has read the previous parts. */
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

  private final Map<KindCase, Handler> handlers = new ConcurrentHashMap<>();

  /** Executes calls of one kind. */
  public interface Handler {
    /** Executes a call. The response is aborted unless its last part has been sent. */
    void serve(ForwardRequest request, Responder response) throws IOException;
  }

  /** Sends the parts of one response, for one thread at a time. */
  public interface Responder {
    /** Sends a part once the other node wants it. Throws if that node has given up. */
    void send(ForwardResponse.Builder part) throws IOException;
  }

  /** Serves calls of this kind from now on. Until then, they are refused. */
  public void serve(KindCase kind, Handler handler) {
    handlers.put(kind, handler);
  }

  /** Adds the gRPC method to a service. */
  public void addTo(ServerServiceDefinition.Builder service) {
    service.addMethod(
        PeerMethod.FORWARD,
        (call, _) -> {
          call.sendHeaders(new Metadata());
          call.request(1);
          return new Requests(call);
        });
  }

  private final class Requests extends ServerCall.Listener<ForwardRequest> {
    private final ServerCall<ForwardRequest, ForwardResponse> grpc;
    private final Map<Long, Call> running = new ConcurrentHashMap<>();

    Requests(ServerCall<ForwardRequest, ForwardResponse> grpc) {
      this.grpc = grpc;
    }

    @Override
    public void onMessage(ForwardRequest request) {
      grpc.request(1);
      Call known = running.get(request.getId());
      if (known != null) {
        known.resume(request.hasCancel());
      } else if (!request.hasNext() && !request.hasCancel()) {
        var call = new Call(this, request);
        running.put(request.getId(), call);
        THREADS.newThread(call).start();
      }
    }

    @Override
    public void onCancel() {
      running.values().forEach(call -> call.resume(true));
    }

    synchronized void send(ForwardResponse response) {
      grpc.sendMessage(response);
    }
  }

  private final class Call implements Runnable, Responder {
    private final Requests stream;
    private final ForwardRequest request;
    private final Semaphore wanted = new Semaphore(1);
    private volatile boolean isCanceled;
    private volatile boolean isComplete;

    Call(Requests stream, ForwardRequest request) {
      this.stream = stream;
      this.request = request;
    }

    void resume(boolean cancels) {
      if (cancels) {
        isCanceled = true;
      }
      wanted.release();
    }

    @Override
    public void run() {
      Handler handler = handlers.get(request.getKindCase());
      try {
        if (handler != null) {
          handler.serve(request, this);
        }
      } catch (IOException e) {
        log.debug("A forwarded call ended without a complete response", e);
      } finally {
        stream.running.remove(request.getId());
        if (!isComplete) {
          stream.send(
              ForwardResponse.newBuilder()
                  .setId(request.getId())
                  .setPart(handler == null ? Part.REFUSED : Part.ABORTED)
                  .build());
        }
      }
    }

    @Override
    public void send(ForwardResponse.Builder part) throws IOException {
      try {
        if (!isCanceled && !wanted.tryAcquire(READ_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
          isCanceled = true;
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        isCanceled = true;
      }
      if (isCanceled) {
        throw new IOException("The node that forwarded the call no longer reads its response.");
      }
      isComplete = part.getPart() == Part.LAST;
      stream.send(part.setId(request.getId()).build());
    }
  }
}
