package example.accounts;

import jakarta.validation.constraints.Min;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.stereotype.Component;
import org.springframework.validation.annotation.Validated;

/** The limits of the bank, which follow the keys below {@code config/accounts/}. */
@Component
@Validated
@ConfigurationProperties("accounts")
class Limits {
  @Min(1)
  private volatile long maxAmount = 1000;

  public long getMaxAmount() {
    return maxAmount;
  }

  public void setMaxAmount(long maxAmount) {
    this.maxAmount = maxAmount;
  }
}
