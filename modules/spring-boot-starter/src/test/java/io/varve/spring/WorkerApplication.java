package io.varve.spring;

import io.varve.spring.listener.VarveListener;
import io.varve.spring.listener.VarveListenerAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** The worker of {@code KilledWorkersIT}: a listener with the default settings, in 8 threads. */
@ImportAutoConfiguration({
  SslAutoConfiguration.class,
  VarveClientAutoConfiguration.class,
  VarveTransactionAutoConfiguration.class,
  VarveListenerAutoConfiguration.class
})
final class WorkerApplication {
  static final String QUEUE = "pay/orders-to-ship";

  /** This order takes longer than a lease, and than the default timeout of a transaction. */
  static final int SLOW_ORDER = 9_500;

  private static final Duration SLOW = Duration.ofSeconds(17);

  private final VarveTemplate varve;
  private final Path outage;

  record Order(int number) {}

  WorkerApplication(VarveTemplate varve, @Value("${outage}") String outage) {
    this.varve = varve;
    this.outage = Path.of(outage);
  }

  public static void main(String[] arguments) {
    new SpringApplicationBuilder(WorkerApplication.class)
        .web(WebApplicationType.NONE)
        .run(arguments);
  }

  /** Counts the order. Every tenth one also adds to a total, and so can conflict. */
  @VarveListener(queues = QUEUE, concurrency = "8")
  void ship(Order order) throws IOException, InterruptedException {
    varve.execute(
        transaction ->
            transaction.update(
                "pay/shipped/" + order.number(), Long.class, 0L, times -> times + 1));
    if (order.number() == SLOW_ORDER) {
      Thread.sleep(SLOW);
    } else if (order.number() % 10 == 1) {
      varve.execute(
          transaction -> transaction.update("pay/total", Long.class, 0L, total -> total + 1));
    }
    if (Files.exists(outage)) {
      throw new IOException("The warehouse is down.");
    }
  }
}
