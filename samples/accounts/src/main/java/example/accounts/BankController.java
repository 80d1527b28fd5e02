package example.accounts;

import org.springframework.dao.TransientDataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.TransactionException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP interface of the bank. */
@RestController
class BankController {
  private final Bank bank;

  BankController(Bank bank) {
    this.bank = bank;
  }

  @PutMapping("/accounts/{id}")
  void open(@PathVariable String id, @RequestBody Account account) {
    bank.open(id, account);
  }

  @GetMapping("/accounts/{id}")
  ResponseEntity<Account> find(@PathVariable String id) {
    return ResponseEntity.of(bank.find(id));
  }

  @GetMapping("/accounts/{id}/statement")
  Statement statement(
      @PathVariable String id, @RequestParam(defaultValue = Statement.NEWEST) String before) {
    return bank.statement(id, before, 20);
  }

  @PutMapping("/accounts/{id}/email/{email}")
  void changeEmail(@PathVariable String id, @PathVariable String email) {
    bank.changeEmail(id, email);
  }

  /** The caller chooses the id, and so can repeat a request whose outcome it does not know. */
  @PutMapping("/transfers/{id}")
  void transfer(@PathVariable String id, @RequestBody Transfer transfer) {
    bank.transfer(id, transfer);
  }

  @GetMapping("/total")
  long total() {
    return bank.total();
  }

  @ExceptionHandler({TransientDataAccessException.class, TransactionException.class})
  ProblemDetail unavailable(RuntimeException e) {
    return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
  }
}
