package example.accounts;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Quotes fees. It is created anew after each change, so its two settings always belong together.
 */
@RefreshScope
@RestController
class FeeController {
  private final long fixed;
  private final long percent;

  FeeController(@Value("${fee.fixed:0}") long fixed, @Value("${fee.percent:0}") long percent) {
    this.fixed = fixed;
    this.percent = percent;
  }

  @GetMapping("/fee")
  public long fee(long amount) {
    return fixed + amount * percent / 100;
  }
}
