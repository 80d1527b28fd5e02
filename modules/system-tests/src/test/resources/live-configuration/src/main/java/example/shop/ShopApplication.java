package example.shop;

import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Positive;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;
import org.springframework.validation.annotation.Validated;

/** Reads its configuration in each of the usual ways. */
@SpringBootApplication
@ConfigurationPropertiesScan
class ShopApplication {
  @Value("${threads:1}")
  private int threads;

  @Bean
  @ConditionalOnProperty("feature")
  Object feature() {
    return new Object();
  }

  /** Returns all that the application has, by the property that it comes from. */
  static Map<String, Object> state(ApplicationContext context) {
    Shop shop = context.getBean(Shop.class);
    Map<String, Object> state = new TreeMap<>();
    state.put("shop.limit", List.of(shop.limit, shop.half));
    state.put("shop.percent", shop.percent);
    state.put("shop.password", shop.password);
    state.put("shop.hosts", List.copyOf(shop.hosts));
    state.put("shop.prices", Map.copyOf(shop.prices));
    state.put("mail.retries", context.getBean(Mail.class));
    state.put("threads", context.getBean(ShopApplication.class).threads);
    state.put("feature", context.containsBean("feature"));
    state.put(
        "fee", context.containsBean("fee") ? context.getBean("fee", Supplier.class).get() : 0);
    state.put("profiles", List.of(context.getEnvironment().getActiveProfiles()));
    for (String name : List.of("base", "shop.limit", "shop.password")) {
      state.put("environment " + name, context.getEnvironment().getProperty(name, ""));
    }
    return state;
  }

  @ConfigurationProperties("mail")
  record Mail(int retries) {}

  @Validated
  @ConfigurationProperties("shop")
  static class Shop {
    private final Map<String, Integer> prices = new TreeMap<>(Map.of("water", 1));
    @Positive private int limit = 1;
    private int half;
    private int percent = 2;
    private String password = "none";
    private List<String> hosts = new ArrayList<>(List.of("localhost"));

    @PostConstruct
    void derive() {
      if (limit == 13) {
        throw new IllegalStateException("secret");
      }
      half = limit / 2;
    }

    public int getLimit() {
      return limit;
    }

    public void setLimit(int limit) {
      this.limit = limit;
    }

    public void setPercent(int percent) {
      this.percent = percent;
    }

    public void setPassword(String password) {
      this.password = password;
    }

    public List<String> getHosts() {
      return hosts;
    }

    public void setHosts(List<String> hosts) {
      this.hosts = hosts;
    }

    public Map<String, Integer> getPrices() {
      return prices;
    }
  }

  @RefreshScope
  @Component("fee")
  @ConditionalOnClass(name = "org.springframework.cloud.context.scope.GenericScope")
  static class Fee implements Supplier<Integer> {
    @Value("${fee:0}")
    private int fee;

    @Override
    public Integer get() {
      return fee;
    }
  }
}
