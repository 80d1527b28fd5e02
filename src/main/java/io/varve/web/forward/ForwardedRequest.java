package io.varve.web.forward;

import com.google.protobuf.ByteString;
import io.varve.cluster.proto.HttpCall;
import io.varve.cluster.proto.HttpHeader;
import io.varve.model.api.ErrorCode;
import io.varve.security.ClientCertificate;
import io.varve.web.http.ForwardingHeaders;
import io.varve.web.input.BodySizeLimit;
import io.varve.web.limits.WebLimits;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ServedBy.Forwarding;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A request that can be sent more than once. Used by the thread of the request. */
final class ForwardedRequest {
  /** The longest body that is buffered, so that the request can be sent to another node. */
  private static final BodySizeLimit REPLAYABLE_BODY =
      new BodySizeLimit(ErrorCode.REQUEST_TOO_LARGE, "The body", 64 << 10);

  /** The timeout for calls that scan, load or copy the whole store. */
  private static final Duration LONG_TIMEOUT = Duration.ofHours(1);

  /** The rate at which a large body extends the timeout, as the leader must replicate it. */
  private static final long BYTES_PER_SECOND = 2 << 20;

  /** The factor by which a compressed body is assumed to grow. */
  private static final int COMPRESSION = 16;

  private final ApiCall call;
  private final BodyPublisher body;

  /** The body if it is streamed rather than buffered, otherwise null. */
  private final @Nullable ForwardedRequestBody streamedBody;

  /** Whether the body can be sent again. */
  private final boolean isReplayable;

  private final Duration baseTimeout;
  private final long declaredBytes;
  private final int expansion;

  /** When the request arrived, excluding the time that its client took to send a short body. */
  private final long startedNanos;

  private final Forwarding forwarding;
  private byte[] buffered = new byte[0];
  private @Nullable String obstacle;

  ForwardedRequest(ApiCall call, Forwarding forwarding, Duration timeout, long arrivedNanos)
      throws IOException {
    this.call = call;
    this.forwarding = forwarding;
    long acceptedNanos = System.nanoTime();
    long length = call.contentLength();
    this.isReplayable =
        length <= REPLAYABLE_BODY.bytes() && call.header("Transfer-Encoding") == null;
    if (!isReplayable) {
      var stream = new ForwardedRequestBody(call.body());
      BodyPublisher chunks = BodyPublishers.ofInputStream(() -> stream);
      this.streamedBody = stream;
      this.body = length > 0 ? BodyPublishers.fromPublisher(chunks, length) : chunks;
    } else if (length > 0) {
      buffered = REPLAYABLE_BODY.readAll(call.body(), length, call.budget());
      call.restoreBody(buffered); // this node may yet serve the request itself
      this.streamedBody = null;
      this.body = BodyPublishers.ofByteArray(buffered);
    } else {
      this.streamedBody = null;
      this.body = BodyPublishers.noBody();
    }
    boolean countsAll = String.valueOf(call.queryString()).contains("countAll=true");
    Duration wait = forwarding == Forwarding.WAITING ? WebLimits.MAX_LEASE_WAIT : Duration.ZERO;
    this.baseTimeout =
        forwarding == Forwarding.LONG || countsAll ? LONG_TIMEOUT : timeout.plus(wait);
    this.declaredBytes = length;
    this.expansion = call.header("Content-Encoding") == null ? 1 : COMPRESSION;
    this.startedNanos = arrivedNanos + (System.nanoTime() - acceptedNanos);
  }

  /** Why the last attempt was not sent; null if it was sent. */
  @Nullable String obstacle() {
    return obstacle;
  }

  void setObstacle(@Nullable String reason) {
    obstacle = reason;
  }

  /** Whether the client has left during a wait. The leader must not give it a lock or a job. */
  boolean isAbandoned() {
    return forwarding == Forwarding.WAITING
        && (streamedBody == null || streamedBody.isAtEnd())
        && call.isAbandoned();
  }

  /** Whether the leader can serve the request without a web server. */
  boolean canShare() {
    return forwarding == Forwarding.SHARED
        && isReplayable
        && !call.method().equals("HEAD")
        && call.header("Content-Encoding") == null;
  }

  /** Returns the message of a request that {@link #canShare}. */
  HttpCall toCall(String nodeId) {
    String query = call.queryString();
    HttpCall.Builder message =
        HttpCall.newBuilder()
            .setMethod(call.method())
            .setTarget(call.path() + (query == null ? "" : "?" + query))
            .setBody(ByteString.copyFrom(buffered))
            .setClientAddress(call.remoteAddress());
    BiConsumer<String, String> headers =
        (name, value) -> message.addHeaders(HttpHeader.newBuilder().setName(name).setValue(value));
    headers.accept(ForwardingHeaders.FORWARDED_BY, nodeId);
    RequestForwarder.forEachHeader(call, headers);
    ClientCertificate certificate = call.caller().identity().certificate();
    if (certificate != null) {
      message
          .setCertificateSubject(certificate.subject())
          .setCertificateExpirySeconds(certificate.expiresAt().getEpochSecond());
    }
    return message.build();
  }

  /** Whether the deadline has passed. The deadline is extended while a long body is sent. */
  boolean isOverdue() {
    long idleNanos = System.nanoTime() - startedNanos;
    return (streamedBody == null ? idleNanos : Math.min(idleNanos, streamedBody.idleNanos()))
        > timeout().toNanos();
  }

  ApiCall call() {
    return call;
  }

  BodyPublisher body() {
    return body;
  }

  boolean isReplayable() {
    return isReplayable;
  }

  /** The timeout grows with the body, whose length may show only as it is read. */
  Duration timeout() {
    long bytes = Math.max(declaredBytes, streamedBody == null ? 0 : streamedBody.bytesRead());
    return baseTimeout.plusSeconds(
        Math.min(bytes, Integer.MAX_VALUE) * expansion / BYTES_PER_SECOND);
  }

  /** Ends the reading of a streamed body, once no further attempt follows. */
  void finish() {
    if (streamedBody != null) {
      streamedBody.close();
    }
  }
}
