package io.varve.web;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/** Fills a store as the services of a small shop would. Each has a token of its own. */
final class ShopStore {
  static final String CHECKOUT = "config/checkout/settings";

  private static final String SETTINGS =
      """
      {"currency":"EUR","merchantId":9007199254740993,"payment":{"provider":"primary",\
      "timeoutMs":%s,"retries":%s},"methods":[%s],"freeShippingFrom":50}\
      """;
  private static final String FLAG = "{\"enabled\":%s,\"rolloutPercent\":%s}";
  private static final String METHODS = "\"card\",\"invoice\"";

  private final Api api;
  private final Random random = new Random(7);
  private int lastOrder = 10_400;

  ShopStore(Api api) {
    this.api = api;
  }

  /** Writes the configuration, the stock and the sessions. */
  void open() {
    configure("deploy", CHECKOUT, SETTINGS.formatted(3000, 2, METHODS), "Release 4.11");
    configure("deploy", "config/checkout/tax-rates", "{\"DE\":19,\"FR\":20}", "Release 4.11");
    configure("deploy", "config/search/settings", "{\"pageSize\":24}", "Release 4.11");
    configure("deploy", "config/flags/gift-cards", FLAG.formatted(true, 100), "Release 4.11");
    configure("deploy", "config/flags/one-click", FLAG.formatted(true, 5), "Begin the rollout");
    load(240, "{\"put\":{\"key\":\"stock/sku-%s\",\"value\":\"25\"}}");
    load(1_850, "{\"put\":{\"key\":\"session:%s\",\"value\":\"{}\",\"ttl\":\"PT30M\"}}");
    load(12, "{\"put\":{\"key\":\"jobs/mail/%s\",\"value\":\"order-confirmation\"}}");
  }

  /** Changes the configuration for the better, and returns that revision. */
  long tune() {
    configure("deploy", "config/flags/one-click", FLAG.formatted(true, 25), "Widen the rollout");
    String settings = SETTINGS.formatted(5000, 3, METHODS);
    return configure("oncall", CHECKOUT, settings, "Give payments more time");
  }

  /** Changes the configuration for the worse. */
  void release() {
    String settings = SETTINGS.formatted(500, 3, METHODS + ",\"wallet\"");
    configure("deploy", CHECKOUT, settings, "Release 4.12");
    configure("oncall", "config/flags/one-click", FLAG.formatted(false, 0), "Stop the rollout");
  }

  /** Takes orders in waves, for at least one order and {@code duration}. */
  void trade(Duration duration) throws InterruptedException {
    long end = System.nanoTime() + duration.toNanos();
    do {
      takeOrder();
      double wave = 1.2 + Math.sin(lastOrder / 25.0);
      Thread.sleep((long) (random.nextExponential() * 60 * wave));
    } while (System.nanoTime() < end);
  }

  private void takeOrder() {
    String order =
        """
        {"success":[{"put":{"key":"orders/%s","contentType":"application/json",\
        "value":"{\\"status\\":\\"paid\\",\\"totalCents\\":%s}"}},\
        {"add":{"key":"stock/sku-%s","delta":-1}}]}\
        """
            .formatted(++lastOrder, 990 + random.nextInt(20_000), id(random.nextInt(240)));
    send("checkout", "POST", "/v1/txn", order, "");
  }

  private long configure(String author, String key, String json, String message) {
    return send(author, "PUT", "/v1/kv/" + key, json, message);
  }

  private void load(int count, String operation) {
    String operations =
        IntStream.range(0, count).mapToObj(i -> operation.formatted(id(i))).collect(joining(","));
    send("checkout", "POST", "/v1/batch", "{\"operations\":[" + operations + "]}", "");
  }

  private static String id(int number) {
    return String.format(Locale.ROOT, "%04d", number);
  }

  private long send(String author, String method, String path, String json, String message) {
    String[] headers = {
      "Authorization",
      "Bearer " + author + "-token",
      "Content-Type",
      "application/json",
      "Varve-Message",
      message
    };
    String[] given = message.isEmpty() ? Arrays.copyOf(headers, 4) : headers;
    Api.Response response = api.send(method, path, json, given);
    assertThat(response.status()).as(response.body()).isIn(200, 201);
    return response.revision();
  }
}
