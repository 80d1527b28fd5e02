package example.accounts;

import io.varve.client.VarveEntry;
import io.varve.client.VarveScan;
import io.varve.spring.RetryTransaction;
import io.varve.spring.VarveTemplate;
import java.util.List;
import java.util.Locale;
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
    varve.putJson("accounts/" + Keys.part(id), account);
  }

  public Optional<Account> find(String id) {
    return varve.get("accounts/" + Keys.part(id), Account.class);
  }

  @RetryTransaction
  @Transactional
  public void transfer(String id, Transfer transfer) {
    if (isRepeated(id, transfer)) {
      return;
    }
    long maxAmount = limits.getMaxAmount();
    if (transfer.amount() < 1 || transfer.amount() > maxAmount) {
      throw new RefusedException("The amount must be between 1 and " + maxAmount + ".");
    }
    book(transfer.to(), transfer.amount(), id);
    book(transfer.from(), -transfer.amount(), id);
    varve.putJson("transfers/" + Keys.part(id), transfer);
  }

  private boolean isRepeated(String id, Transfer transfer) {
    Optional<Transfer> earlier = varve.get("transfers/" + Keys.part(id), Transfer.class);
    if (earlier.isPresent() && !earlier.get().equals(transfer)) {
      throw new RefusedException("Another transfer has the id " + id + ".");
    }
    return earlier.isPresent();
  }

  private void book(String id, long amount, String transferId) {
    Account account =
        varve
            .update("accounts/" + Keys.part(id), Account.class, old -> old.plus(amount))
            .orElseThrow(() -> new RefusedException("There is no account " + id + "."));
    var line = new Statement.Line(transferId, amount, account.balance());
    varve.append("statements/" + Keys.part(id) + "/", line);
  }

  /** Returns the newest lines before a cursor, which is {@link Statement#NEWEST} at first. */
  public Statement statement(String id, String before, int size) {
    String prefix = "statements/" + Keys.part(id) + "/";
    VarveScan older = VarveScan.range(prefix, prefix + before).reversed().pageSize(size);
    List<VarveEntry> page = varve.scan(older).limit(size).toList();
    String next =
        page.size() < size ? null : page.get(size - 1).key().text().substring(prefix.length());
    return new Statement(
        page.stream().map(entry -> varve.fromJson(entry.value(), Statement.Line.class)).toList(),
        next);
  }

  /** Sets the address of an account, which no other account may have. */
  @RetryTransaction
  @Transactional
  public void changeEmail(String id, String email) {
    find(id).orElseThrow(() -> new RefusedException("There is no account " + id + "."));
    if (findByEmail(email).filter(owner -> !owner.equals(id)).isPresent()) {
      throw new RefusedException("Another account has this address.");
    }
    varve.get("emails/" + Keys.part(id)).ifPresent(old -> varve.delete(indexKey(old.text())));
    varve.put("emails/" + Keys.part(id), email);
    varve.put(indexKey(email), id);
  }

  /** Returns the id of the account with this address. */
  public Optional<String> findByEmail(String email) {
    return varve.get(indexKey(email)).map(VarveEntry::text);
  }

  private static String indexKey(String email) {
    return "by-email/" + Keys.part(email.toLowerCase(Locale.ROOT));
  }

  /** Returns the sum of all balances, at one revision. */
  public long total() {
    return varve
        .scan(VarveScan.prefix("accounts/"))
        .mapToLong(entry -> varve.fromJson(entry.value(), Account.class).balance())
        .sum();
  }
}
