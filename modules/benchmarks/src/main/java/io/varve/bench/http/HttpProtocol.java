package io.varve.bench.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * Varve's API over HTTP/1.1, with persistent connections.
 *
 * @param authority host and port as they stand in requests
 */
record HttpProtocol(String authority, Entries entries) implements Protocol {
  @Override
  public RequestTemplate template(LoadWorkload workload) {
    String head = " /v1/kv/" + RequestTemplate.KEY + " HTTP/1.1\r\nHost: " + authority + "\r\n";
    String content = "Content-Type: text/plain\r\nContent-Length: " + entries.valueBytes() + "\r\n";
    String text =
        switch (workload) {
          case GET -> "GET" + head + "\r\n";
          case PUT -> "PUT" + head + content + "\r\n" + RequestTemplate.VALUE;
        };
    return new RequestTemplate(text, entries.valueBytes());
  }

  @Override
  public Codec newCodec(LoadWorkload workload) {
    ExpectedResponse expected =
        switch (workload) {
          case GET -> entries.expectedValue();
          case PUT -> ExpectedResponse.containing("{\"revision\":");
        };
    return new HttpCodec(new ResponseReader(), expected);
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
    public boolean closes() {
      return response.closes();
    }
  }
}
