package io.varve.client.internal.http;

import io.varve.client.VarveValue;
import io.varve.client.internal.Utf8;
import java.net.InetAddress;
import java.time.Duration;

/** Sends calls as they are, without retries and without the numbering of a client. */
final class RawCalls implements AutoCloseable {
  private final ConnectionPool pool =
      new ConnectionPool(Duration.ofSeconds(30), null, InetAddress::getAllByName);
  private final String node;
  private final Headers credentials;

  RawCalls(int port, String token) {
    this.node = "http://127.0.0.1:" + port;
    this.credentials = Headers.NONE.with("Authorization", "Bearer " + token);
  }

  static Call post(String target, String json) {
    return Call.of("POST", target, Call.Kind.ONCE).json(Utf8.encode(json.replace('\'', '"')));
  }

  static Call put(String key, String text) {
    return Call.of("PUT", "/v1/kv/" + key, Call.Kind.ONCE).body(VarveValue.text(text));
  }

  Response send(Call call) {
    return pool.send(attempt(call), Watchdog.deadline(Duration.ofMinutes(1)));
  }

  private Attempt attempt(Call call) {
    return new Attempt(call, node, credentials, call.headers());
  }

  @Override
  public void close() {
    pool.close();
  }
}
