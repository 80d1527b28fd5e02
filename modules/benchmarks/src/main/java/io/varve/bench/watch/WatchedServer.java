package io.varve.bench.watch;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;

/** The servers whose watchers can be measured. Values are numbers of {@link #DIGITS} digits. */
enum WatchedServer {
  /** {@code GET /v1/watch}, as lines of JSON. */
  VARVE {
    @Override
    String watch(String key) {
      return "GET /v1/watch?key=" + key + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }

    @Override
    HttpRequest put(URI url, String key, long number) {
      return HttpRequest.newBuilder(url.resolve("/v1/kv/" + key))
          .header("Content-Type", "text/plain")
          .PUT(BodyPublishers.ofString(text(number)))
          .build();
    }

    @Override
    int valueBytes() {
      return DIGITS;
    }

    @Override
    long number(byte[] value, int at) {
      return Long.parseLong(new String(value, at, DIGITS, StandardCharsets.US_ASCII));
    }
  },

  /** The JSON gateway of etcd 3.4 and later: {@code POST /v3/watch}. */
  ETCD {
    @Override
    String watch(String key) {
      String body = "{\"create_request\":{\"key\":\"" + encode(key) + "\"}}";
      return "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
          + "Content-Length: "
          + body.length()
          + "\r\n\r\n"
          + body;
    }

    @Override
    HttpRequest put(URI url, String key, long number) {
      String value = encode(text(number));
      return HttpRequest.newBuilder(url.resolve("/v3/kv/put"))
          .POST(
              BodyPublishers.ofString(
                  "{\"key\":\"" + encode(key) + "\",\"value\":\"" + value + "\"}"))
          .build();
    }

    @Override
    int valueBytes() {
      return DIGITS / 3 * 4;
    }

    @Override
    long number(byte[] value, int at) {
      byte[] encoded = Arrays.copyOfRange(value, at, at + valueBytes());
      return Long.parseLong(
          new String(Base64.getDecoder().decode(encoded), StandardCharsets.US_ASCII));
    }
  };

  /** A multiple of three, so that Base64 does not fill it up. */
  private static final int DIGITS = 21;

  private static String text(long number) {
    return String.format(Locale.ROOT, "%0" + DIGITS + "d", number);
  }

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** The request that watches a key from now on. */
  abstract String watch(String key);

  /** The request that writes a number there. */
  abstract HttpRequest put(URI url, String key, long number);

  /** How long a number is within an event. */
  abstract int valueBytes();

  /** The number that stands in an event at a position. */
  abstract long number(byte[] value, int at);
}
