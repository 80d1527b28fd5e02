package example.accounts;

import io.varve.spring.VarveLockRegistry;
import io.varve.spring.VarveTemplate;
import org.springframework.stereotype.Component;

/**
 * Records the total of all accounts. Of several instances of the application, one does at a time.
 */
@Component
class Audit {
  private final Bank bank;
  private final VarveTemplate varve;
  private final VarveLockRegistry locks;

  Audit(Bank bank, VarveTemplate varve, VarveLockRegistry locks) {
    this.bank = bank;
    this.varve = varve;
    this.locks = locks;
  }

  void recordTotal() {
    var lock = locks.obtain("audit");
    if (lock.tryLock()) {
      try {
        long total = bank.total();
        varve.execute(
            transaction -> {
              lock.held().fence(transaction);
              transaction.putJson("audit/total", total);
              return null;
            });
      } finally {
        lock.unlock();
      }
    }
  }
}
