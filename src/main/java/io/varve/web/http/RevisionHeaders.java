package io.varve.web.http;

import io.varve.model.Revision;
import io.varve.store.MvccTransactionManager;
import org.springframework.stereotype.Component;

/**
 * Adds the store id and the revisions to every response. A controller that reads or commits a
 * revision other than the newest revision sets the header itself before it responds.
 */
@Component
public record RevisionHeaders(MvccTransactionManager transactions) {
  public static final String REVISION = "Varve-Revision";
  public static final String DURABLE_REVISION = "Varve-Durable-Revision";
  public static final String STORE_ID = "Varve-Store-Id";

  /** A response of any kind. */
  public interface Target {
    void setHeader(String name, String value);
  }

  /** Sets all headers to the current state. */
  public void setAll(Target response) {
    response.setHeader(STORE_ID, transactions.storeId().text());
    set(response, transactions.visible());
  }

  /**
   * Sets the revision that a response has read or committed, or that its conditions were checked
   * at.
   */
  public void set(Target response, Revision revision) {
    response.setHeader(REVISION, revision.toString());
    response.setHeader(DURABLE_REVISION, transactions.durable().toString());
  }
}
