package example.accounts;

import io.varve.client.VarveScan;
import io.varve.spring.RetryTransaction;
import io.varve.spring.VarveTemplate;
import java.util.Optional;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Opens accounts, and moves money between them. */
@Service
class Bank {
  private final VarveTemplate varve;
  private final Limits limits;

  Bank(VarveTemplate varve, Limits limits) {
    this.varve = varve;
    this.limits = limits;
  }

  @RetryTransaction
  @Transactional
  public void open(String id, Account account) {
    if (find(id).isPresent()) {
      throw new RefusedException("The account " + id + " exists.");
    }
    varve.putJson("accounts/" + id, account);
  }

  public Optional<Account> find(String id) {
    return varve.get("accounts/" + id, Account.class);
  }

  @RetryTransaction
  @Transactional
  public void transfer(String id, Transfer transfer) {
    if (varve.get("transfers/" + id).isPresent()) {
      return; // a repeated request
    }
    long maxAmount = limits.getMaxAmount();
    if (transfer.amount() < 1 || transfer.amount() > maxAmount) {
      throw new RefusedException("The amount must be between 1 and " + maxAmount + ".");
    }
    add(transfer.to(), transfer.amount());
    add(transfer.from(), -transfer.amount());
    varve.putJson("transfers/" + id, transfer);
  }

  private void add(String id, long amount) {
    varve
        .update("accounts/" + id, Account.class, account -> account.plus(amount))
        .orElseThrow(() -> new RefusedException("There is no account " + id + "."));
  }

  /** Returns the sum of all balances, at one revision. */
  public long total() {
    return varve
        .scan(VarveScan.prefix("accounts/"))
        .mapToLong(entry -> varve.fromJson(entry.value(), Account.class).balance())
        .sum();
  }
}
