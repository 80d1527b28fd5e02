package example.accounts;

import org.springframework.http.HttpStatusCode;
import org.springframework.web.server.ResponseStatusException;

/** Thrown for a request that breaks a rule of the bank. */
class RefusedException extends ResponseStatusException {
  RefusedException(String reason) {
    super(HttpStatusCode.valueOf(422), reason);
  }
}
