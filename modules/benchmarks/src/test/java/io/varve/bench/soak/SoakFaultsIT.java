package io.varve.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.bench.soak.store.EmbeddedTarget;
import io.varve.bench.soak.store.Snapshot;
import io.varve.bench.soak.store.SoakPlan;
import io.varve.bench.soak.store.SoakStore;
import io.varve.bench.soak.store.SoakTarget;
import io.varve.bench.soak.store.SoakView;
import io.varve.bench.soak.store.StoredEntry;
import io.varve.model.Durability;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A soak test that cannot fail proves nothing: between the workers and a right store stands
 * something that spoils one kind of response, and the run must fail and say why.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class SoakFaultsIT {
  private static final Duration DURATION = Duration.ofSeconds(3);

  @TempDir Path directory;

  /** The first response of each kind. */
  private final Map<String, Object> earlier = new ConcurrentHashMap<>();

  /** What is spoilt, and the rule that it breaks. */
  enum Fault {
    LOST_UPDATE("lost or doubled update") {
      @Override
      @Nullable Object[] spoiltRequest(Method method, @Nullable Object[] arguments) {
        return withoutWritesOf("/counter/0", method, arguments);
      }
    },
    TORN_TRANSFER("bank total") {
      @Override
      @Nullable Object[] spoiltRequest(Method method, @Nullable Object[] arguments) {
        return withoutWritesOf("/bank/007", method, arguments);
      }
    },
    STALE_READ("revision of a key went back") {
      @Override
      @Nullable Object corruptedResponse(@Nullable Object response, @Nullable Object before) {
        return before instanceof StoredEntry old
                && response instanceof StoredEntry now
                && old.key().equals(now.key())
            ? old
            : response;
      }
    },
    STALE_SNAPSHOT("stale read") {
      @Override
      @Nullable Object corruptedResponse(@Nullable Object response, @Nullable Object before) {
        return response instanceof Snapshot && before instanceof Snapshot ? before : response;
      }
    },
    REVISION_BACK("revision of a key went back") {
      @Override
      @Nullable Object corruptedResponse(@Nullable Object response, @Nullable Object before) {
        return response instanceof StoredEntry now && now.key().contains("/blind/")
            ? new StoredEntry(now.key(), now.value(), 1)
            : response;
      }
    },
    LOST_ACKNOWLEDGED_WRITE("own write not read") {
      @Override
      @Nullable Object corruptedResponse(@Nullable Object response, @Nullable Object before) {
        return response instanceof Snapshot all
            ? new Snapshot(
                all.revision(), all.entries().stream().filter(entry -> !isLost(entry)).toList())
            : response;
      }

      private static boolean isLost(StoredEntry entry) {
        return entry.key().contains("/own/") && entry.key().endsWith("7");
      }
    };

    private final String rule;

    Fault(String rule) {
      this.rule = rule;
    }

    @Nullable Object[] spoiltRequest(Method method, @Nullable Object[] arguments) {
      return arguments;
    }

    /** {@code before} is an earlier result of the same method, if there is one. */
    @Nullable Object corruptedResponse(@Nullable Object response, @Nullable Object before) {
      return response;
    }

    @SuppressWarnings("unchecked") // the only argument of execute
    private static @Nullable Object[] withoutWritesOf(
        String key, Method method, @Nullable Object[] arguments) {
      if (!method.getName().equals("execute")) {
        return arguments;
      }
      var work = (Function<SoakView, Object>) Objects.requireNonNull(arguments[0]);
      Function<SoakView, Object> spoilt =
          view -> work.apply(proxy(SoakView.class, (_, each, with) -> put(view, key, each, with)));
      return new Object[] {spoilt};
    }

    private static @Nullable Object put(
        SoakView view, String key, Method method, @Nullable Object[] arguments) throws Throwable {
      boolean isSpoilt =
          method.getName().equals("put") && String.valueOf(arguments[0]).endsWith(key);
      return isSpoilt ? null : invoke(view, method, arguments);
    }
  }

  @ParameterizedTest
  @EnumSource
  void fault_failsTheRun(Fault fault) throws Exception {
    SoakPlan plan = SoakPlan.of(DURATION);
    SoakSettings settings =
        new SoakSettings(
            DURATION,
            plan,
            4,
            Double.POSITIVE_INFINITY,
            20,
            1,
            "soak/",
            SoakLimits.ONLY_CORRECTNESS);
    SoakResult result;
    try (SoakTarget target = EmbeddedTarget.open(directory, Durability.FLUSH_ONLY, plan)) {
      result = SoakRun.run(settings, spoilt(target, fault), List.of(), _ -> {}, _ -> {});
    }
    assertThat(result.isPassed()).isFalse();
    assertThat(result.wrongResponses()).isPositive();
    assertThat(result.wrongDetails()).anyMatch(each -> each.startsWith(fault.rule));
  }

  private SoakTarget spoilt(SoakTarget target, Fault fault) {
    return proxy(
        SoakTarget.class,
        (_, method, arguments) -> {
          Object response = invoke(target, method, arguments);
          return response instanceof SoakStore store ? spoilt(store, fault) : response;
        });
  }

  private SoakStore spoilt(SoakStore store, Fault fault) {
    return proxy(
        SoakStore.class,
        (_, method, arguments) -> {
          Object response = invoke(store, method, fault.spoiltRequest(method, arguments));
          return switch (response) {
            case StoredEntry entry -> fault.corruptedResponse(entry, first(entry.key(), entry));
            case Snapshot snapshot ->
                fault.corruptedResponse(snapshot, first(spanOf(snapshot), snapshot));
            case null, default -> response;
          };
        });
  }

  private Object first(String what, Object response) {
    return Objects.requireNonNull(earlier.computeIfAbsent(what, _ -> response));
  }

  /** Snapshots of the same keys begin with the same one. */
  private static String spanOf(Snapshot snapshot) {
    return snapshot.entries().isEmpty() ? "" : "from " + snapshot.entries().getFirst().key();
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            SoakFaultsIT.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object invoke(Object target, Method method, @Nullable Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
