package io.varve.etcd.server;

import io.varve.etcd.backend.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** An HTTP request to the {@link JsonGateway}, with its response. Used by one thread. */
public interface HttpCall {
  String method();

  /** The path as it was sent, without the query. */
  String path();

  @Nullable String header(String name);

  Credentials credentials();

  /** Notes the caller for its connection; null if the credentials are refused. */
  void setCaller(@Nullable String callerId);

  /** The host and port at which the client has reached this node. */
  String authority();

  InputStream body() throws IOException;

  /** Begins a response of JSON, and returns its body. Called once. */
  OutputStream respond(int status) throws IOException;

  /** Whether the client has closed its connection. Does not block. */
  boolean isClosedByClient();
}
