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
 * Adds the store id and the revisions to every answer. A controller that reads or makes a revision
 * other than the newest one sets it before it answers.
 */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE + 1) // after the gate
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

  /** Sets all headers to the current state, for an answer that no controller makes. */
  public void setAll(HttpServletResponse response) {
    response.setHeader(STORE_ID, stores.storeId().text());
    set(response, stores.visible());
  }

  /** Sets the revision that an answer has read or made, or that its conditions were checked at. */
  public void set(HttpServletResponse response, Revision revision) {
    response.setHeader(REVISION, revision.toString());
    response.setHeader(DURABLE_REVISION, stores.durable().toString());
  }
}
