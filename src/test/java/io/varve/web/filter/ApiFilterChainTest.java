package io.varve.web.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.web.limits.ByteBudget;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.FilterChain;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Tests for {@link ApiFilterChain}. */
final class ApiFilterChainTest {
  private final ByteBudget budget = new ByteBudget(100);
  private final List<String> passed = new ArrayList<>();

  @Test
  void filters_runInOrder_beforeTheServlet() throws Exception {
    run((_, _) -> passed.add("servlet"), passing("first"), passing("second"));

    assertThat(passed).containsExactly("first", "second", "servlet");
  }

  @Test
  void filter_thatResponds_endsTheChain() throws Exception {
    run((_, _) -> passed.add("servlet"), passing("first"), (_, _, _) -> {}, passing("last"));

    assertThat(passed).containsExactly("first");
  }

  @Test
  void budget_isReleased_alsoAfterAnException() {
    FilterChain failing =
        (request, _) -> {
          ApiRequest.of(request).budget().add(5);
          throw new IOException("held " + budget.held());
        };

    assertThatThrownBy(() -> run(failing)).hasMessage("held 5");
    assertThat(budget.held()).isZero();
  }

  private ApiFilter passing(String name) {
    return (_, response, chain) -> {
      passed.add(name);
      chain.proceed(response);
    };
  }

  private void run(FilterChain servlet, ApiFilter... filters) throws Exception {
    new ApiFilterChain(List.of(filters), budget)
        .doFilter(
            new MockHttpServletRequest("GET", "/v1/status"),
            new MockHttpServletResponse(),
            servlet);
  }
}
