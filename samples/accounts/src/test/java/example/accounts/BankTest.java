package example.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.spring.VarveTemplate;
import io.varve.testserver.WithVarveServer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@WithVarveServer
class BankTest {
  @Autowired Bank bank;

  @Test
  void transfer_repeated_movesTheAmountOnce() {
    bank.open("a", new Account("Ada", 100));
    bank.open("b", new Account("Grace", 0));
    bank.transfer("1", new Transfer("a", "b", 30));
    bank.transfer("1", new Transfer("a", "b", 30));
    assertThatThrownBy(() -> bank.transfer("1", new Transfer("a", "b", 31)))
        .hasMessageContaining("Another transfer");
    assertThat(bank.find("a")).contains(new Account("Ada", 70));
    assertThat(bank.find("b")).contains(new Account("Grace", 30));
  }

  @Test
  void transfer_beyondTheBalance_rollsTheCreditBack() {
    bank.open("c", new Account("Ada", 10));
    bank.open("d", new Account("Grace", 0));
    assertThatThrownBy(() -> bank.transfer("2", new Transfer("c", "d", 30)))
        .isInstanceOf(RefusedException.class);
    assertThat(bank.find("d")).contains(new Account("Grace", 0));
  }

  @Test
  void statement_pagesBackward_throughTheLinesOfOneAccount() {
    bank.open("f", new Account("Ada", 10));
    bank.open("f/x", new Account("Grace", 0));
    for (int i = 1; i <= 3; i++) {
      bank.transfer("f" + i, new Transfer("f", "f/x", i));
    }
    Statement first = bank.statement("f", Statement.NEWEST, 2);
    Statement second = bank.statement("f", first.next(), 2);
    assertThat(first.lines()).extracting(Statement.Line::balance).containsExactly(4L, 7L);
    assertThat(second.lines()).containsExactly(new Statement.Line("f1", -1, 9));
    assertThat(second.next()).isNull();
  }

  @Test
  void email_belongsToOneAccount_untilItIsChanged() {
    bank.open("g", new Account("Ada", 0));
    bank.open("h", new Account("Grace", 0));
    bank.changeEmail("g", "ada@example.com");
    assertThatThrownBy(() -> bank.changeEmail("h", "Ada@example.com"))
        .isInstanceOf(RefusedException.class);
    bank.changeEmail("g", "lovelace@example.com");
    bank.changeEmail("h", "ada@example.com");
    assertThat(bank.findByEmail("ada@example.com")).contains("h");
  }

  @Test
  void audit_recordsTheTotal(@Autowired Audit audit, @Autowired VarveTemplate varve) {
    bank.open("e", new Account("Ada", 5));
    audit.recordTotal();
    assertThat(varve.get("audit/total", Long.class)).contains(bank.total());
  }
}
