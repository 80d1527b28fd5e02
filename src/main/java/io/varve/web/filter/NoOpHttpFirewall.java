package io.varve.web.filter;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.security.web.firewall.FirewalledRequest;
import org.springframework.security.web.firewall.HttpFirewall;

/**
 * A firewall that refuses nothing. Spring Security refuses unusual paths, so that a rule about a
 * path cannot be bypassed by another spelling of it. Our only rule about paths is a list of open
 * ones, which is compared byte for byte. And a key may contain a percent sign or a line end.
 */
final class NoOpHttpFirewall implements HttpFirewall {
  @Override
  public FirewalledRequest getFirewalledRequest(HttpServletRequest request) {
    return new FirewalledRequest(request) {
      @Override
      public void reset() {
        // Nothing was changed.
      }
    };
  }

  @Override
  public HttpServletResponse getFirewalledResponse(HttpServletResponse response) {
    return response;
  }
}
