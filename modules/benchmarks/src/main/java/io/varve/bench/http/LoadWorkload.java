package io.varve.bench.http;

/** What one request does. */
public enum LoadWorkload {
  /** Reads a key. */
  GET("get"),
  /** Writes a key. */
  PUT("put");

  private final String label;

  LoadWorkload(String label) {
    this.label = label;
  }

  @Override
  public String toString() {
    return label;
  }
}
