package io.varve.web.filter;

import io.varve.web.limits.ByteBudget;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;

/** The servlet filter that creates each {@link ApiRequest} and runs the filters. Thread-safe. */
record ApiFilterChain(List<ApiFilter> filters, ByteBudget budget) implements Filter {
  @Override
  public void doFilter(ServletRequest received, ServletResponse response, FilterChain servlet)
      throws IOException, ServletException {
    ApiRequest request =
        ApiRequest.wrap(
            (HttpServletRequest) received, (HttpServletResponse) response, budget.open());
    try {
      proceed(0, request, (HttpServletResponse) response, servlet);
    } catch (IOException | ServletException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new ServletException(e);
    } finally {
      request.call().release();
    }
  }

  private void proceed(
      int next, ApiRequest request, HttpServletResponse response, FilterChain servlet)
      throws Exception {
    request.call().respondWith(response);
    if (next < filters.size()) {
      filters
          .get(next)
          .filter(request, response, rest -> proceed(next + 1, request, rest, servlet));
    } else {
      servlet.doFilter(request, response);
    }
  }
}
