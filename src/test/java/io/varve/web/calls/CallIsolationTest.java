package io.varve.web.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.security.Identity;
import io.varve.web.limits.ByteBudget;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;

/** A call of a shared request has no access to the request and the response that carry it. */
final class CallIsolationTest {
  @Test
  void request_methodThatIsNotOverridden_throws() {
    var received = new MockHttpServletRequest("POST", "/v1/calls");
    received.setParameter("limit", "1");
    ApiRequest shared = ApiRequest.wrap(received, new ByteBudget(1 << 20).open());
    shared.setCaller(new Caller(Identity.ANONYMOUS));

    var call =
        new CallRequest(
            shared.getServletContext(),
            "",
            "GET",
            "/v1/kv/a?limit=2",
            new HeaderList(),
            new byte[0]);

    assertThat(call.getQueryString()).isEqualTo("limit=2");
    assertThatThrownBy(() -> call.getParameter("limit"))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("HttpServletRequest.getParameter");
  }

  @Test
  void response_methodThatIsNotOverridden_throws() {
    var call = new FrameWriter(OutputStream.nullOutputStream(), 1).responseTo(0);
    call.setContentType("text/plain");

    assertThat(call.getContentType()).isEqualTo("text/plain");
    assertThatThrownBy(() -> call.sendError(500)).isInstanceOf(UnsupportedOperationException.class);
  }
}
