package io.varve.web.json;

/**
 * A response that may be large. If it is, its JSON is written on a pool before any of it is sent.
 * Its handler must have added its keys and values to the request's share of the byte budget.
 */
public interface OffloadableResponse {
  /** The number of its entries, versions, operations or results. */
  int itemCount();
}
