package io.varve.spring;

import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.watch.WatchEvent;
import io.varve.spring.listener.VarveChangeListener;
import io.varve.spring.listener.VarveListenerAutoConfiguration;
import java.util.Optional;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Sums the orders of each shop. A change that is lost or applied twice makes a sum wrong. */
@ImportAutoConfiguration({
  SslAutoConfiguration.class,
  VarveClientAutoConfiguration.class,
  VarveTransactionAutoConfiguration.class,
  VarveListenerAutoConfiguration.class
})
class Revenue {
  private final VarveTemplate varve;

  record Order(String shop, long amount) {}

  Revenue(VarveTemplate varve) {
    this.varve = varve;
  }

  /** The application of {@code KilledProjectionIT}. */
  public static void main(String[] arguments) {
    new SpringApplicationBuilder(Revenue.class).web(WebApplicationType.NONE).run(arguments);
  }

  @VarveChangeListener(name = "pay/listeners/revenue", prefix = "pay/orders/", reset = "clear")
  void project(WatchEvent.Change change) {
    Optional.ofNullable(change.previous())
        .map(WatchEvent.Previous::value)
        .ifPresent(value -> count(value, -1));
    change.value().ifPresent(value -> count(value, 1));
  }

  void count(VarveValue value, int sign) {
    Order order = varve.fromJson(value, Order.class);
    varve.increment("pay/revenue/" + order.shop(), sign * order.amount());
  }

  void clear() {
    varve.execute(tx -> tx.run(VarveOperation.deleteRange(VarveScan.prefix("pay/revenue/"))));
  }
}
