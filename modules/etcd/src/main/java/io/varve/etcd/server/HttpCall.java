package io.varve.etcd.server;

import io.varve.etcd.model.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An HTTP request to the {@link JsonGateway}, with its response. Used by one thread. */
public interface HttpCall {
  String method();

  /** The path as it was sent, without the query. */
  String path();

  /** The query as it was sent; empty if there is none. */
  String query();

  @Nullable String header(String name);

  /** Returns the header with the token. etcd's gateway passes either of two on to gRPC. */
  default @Nullable String tokenHeader() {
    String token = header("Grpc-Metadata-Token");
    return token == null || token.isEmpty() ? header("Authorization") : token;
  }

  Credentials credentials();

  /** Records the caller of the connection; null if the credentials were refused. */
  void setCaller(@Nullable String callerId);

  /** The host and port at which the client has reached this node. */
  String authority();

  /** Whether the request arrived on the HTTP port of the service rather than on the etcd port. */
  boolean isOnHttpPort();

  InputStream body() throws IOException;

  /** Begins the response, and returns its body. Called once. */
  OutputStream respond(int status, String mediaType) throws IOException;

  /**
   * Sends a message of a stream as one HTTP chunk, uncompressed, since some clients parse each
   * chunk by itself. Called after {@link #respond}, instead of writing to the body of the response.
   */
  void sendChunk(ByteBuffer bytes) throws IOException;

  /** Whether the client has closed its connection. Does not block. */
  boolean isClosedByClient();
}
