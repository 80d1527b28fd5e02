package io.varve.spring.listener;

import io.varve.client.queue.RedeliveryPolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.StringUtils;

/** The resolved attributes of a {@link VarveListener}, for one of its queues. */
record ListenerSettings(
    String queue,
    int concurrency,
    RedeliveryPolicy policy,
    Duration lease,
    boolean isTransactional,
    boolean startsAutomatically) {
  ListenerSettings {
    if (concurrency < 1) {
      throw new IllegalArgumentException(
          "concurrency must be at least 1, not " + concurrency + '.');
    }
    if (lease.toSeconds() < 1 || lease.toDays() >= 365) {
      throw new IllegalArgumentException("lease must be at least 1s and less than 365d.");
    }
  }

  /**
   * Reads an annotation; {@code values} returns the values that a placeholder or an expression
   * stands for.
   */
  static List<ListenerSettings> of(VarveListener listener, Function<String, List<String>> values) {
    UnaryOperator<String> resolver = text -> only(text, values.apply(text));
    List<String> queues =
        Stream.of(listener.queues())
            .flatMap(text -> queuesOf(text, values.apply(text)))
            .distinct()
            .toList();
    if (queues.isEmpty()) {
      throw new IllegalArgumentException("The annotation names no queue.");
    }
    var policy =
        new RedeliveryPolicy(
            number("attempts", resolver.apply(listener.attempts())),
            DurationStyle.detectAndParse(resolver.apply(listener.firstDelay())),
            DurationStyle.detectAndParse(resolver.apply(listener.longestDelay())));
    return queues.stream()
        .map(
            queue ->
                new ListenerSettings(
                    queue,
                    number("concurrency", resolver.apply(listener.concurrency())),
                    policy,
                    DurationStyle.detectAndParse(resolver.apply(listener.lease())),
                    flag("transactional", resolver.apply(listener.transactional())),
                    flag("autoStartup", resolver.apply(listener.autoStartup()))))
        .toList();
  }

  /** Only a property is split at commas, because the name of a queue may contain one. */
  private static Stream<String> queuesOf(String text, List<String> values) {
    return text.contains("${") && !text.contains("#{")
        ? Stream.of(StringUtils.tokenizeToStringArray(only(text, values), ","))
        : values.stream();
  }

  static String only(String text, List<String> values) {
    if (values.size() != 1) {
      throw new IllegalArgumentException(
          text + " must stand for one value, not for " + values + '.');
    }
    return values.get(0);
  }

  private static int number(String attribute, String text) {
    if (!text.matches("\\d{1,9}")) {
      throw new IllegalArgumentException(attribute + " must be a number, not \"" + text + "\".");
    }
    return Integer.parseInt(text);
  }

  static boolean flag(String attribute, String text) {
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          attribute + " must be true or false, not \"" + text + "\".");
    }
    return Boolean.parseBoolean(text);
  }
}
