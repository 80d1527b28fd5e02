package io.varve.web.json;

/**
 * A response that may be large. A large response is serialized on a pool before any of it is sent.
 * Its handler must have added its keys and values to the request's share of the byte budget.
 */
public interface OffloadableResponse {
  /** Returns the number of entries, versions, operations or results in the response. */
  int itemCount();
}
