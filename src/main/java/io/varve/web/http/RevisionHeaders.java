package io.varve.web.http;

import io.varve.model.Revision;
import io.varve.session.StoreManager;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Adds the store id and the revisions to every response. A controller that reads or commits a
 * revision other than the newest one sets it before it responds.
 */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE + 1) // after the security filters
public final class RevisionHeaders extends OncePerRequestFilter {
  public static final String REVISION = "Varve-Revision";
  public static final String DURABLE_REVISION = "Varve-Durable-Revision";
  public static final String STORE_ID = "Varve-Store-Id";

  private final StoreManager stores;

  RevisionHeaders(StoreManager stores) {
    this.stores = stores;
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    setAll(response);
    chain.doFilter(request, response);
  }

  /** Sets all headers to the current state, for a response that no controller writes. */
  public void setAll(HttpServletResponse response) {
    response.setHeader(STORE_ID, stores.storeId().text());
    set(response, stores.visible());
  }

  /**
   * Sets the revision that a response has read or committed, or that its conditions were checked
   * at.
   */
  public void set(HttpServletResponse response, Revision revision) {
    response.setHeader(REVISION, revision.toString());
    response.setHeader(DURABLE_REVISION, stores.durable().toString());
  }
}
