package example.accounts;

import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** Thrown for a request that breaks a rule of the bank. */
class RefusedException extends ResponseStatusException {
  RefusedException(String reason) {
    super(HttpStatus.UNPROCESSABLE_CONTENT, reason);
  }
}
