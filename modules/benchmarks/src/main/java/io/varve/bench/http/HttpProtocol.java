package io.varve.bench.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 with persistent connections.
 *
 * @param authority host and port as they stand in requests
 * @param token that requests show, or null
 * @param batchEntries entries of a bulk request
 */
record HttpProtocol(
    LoadTarget target, String authority, @Nullable String token, Entries entries, int batchEntries)
    implements Protocol {
  private static final int CONFLICT = 409;

  @Override
  public RequestTemplate template(LoadWorkload workload) {
    RequestText request = target.request(workload, batchEntries);
    return RequestTemplate.of(request, authority, token, target.encoding(), entries.valueBytes());
  }

  @Override
  public Codec newCodec(LoadWorkload workload) {
    return new HttpCodec(new ResponseReader(), target.expectedResponse(workload, entries));
  }

  private record HttpCodec(ResponseReader response, ExpectedResponse expected) implements Codec {
    @Override
    public ByteBuffer begin(ByteBuffer request) {
      response.reset();
      return request;
    }

    @Override
    public boolean readFrom(ReadableByteChannel channel) throws IOException {
      return response.readFrom(channel);
    }

    @Override
    public @Nullable String failure(byte[] key) {
      int status = response.status();
      if (status < 200 || status >= 300) {
        return "status " + status;
      }
      return response.matches(expected, key)
          ? null
          : "status " + status + " with an unexpected body";
    }

    @Override
    public boolean isConflict() {
      return response.status() == CONFLICT;
    }

    @Override
    public boolean closes() {
      return response.closes();
    }
  }
}
