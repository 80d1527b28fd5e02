package io.varve.web.data.write;

/**
 * A response to a write.
 *
 * @param status the HTTP status
 * @param hasEtag whether its revision is the ETag of an entry
 * @param body the body, which is written as JSON
 */
public record WriteResponse(int status, boolean hasEtag, Object body) {
  /** Returns a response with status 200 and without an ETag. */
  public static WriteResponse ok(Object body) {
    return new WriteResponse(200, false, body);
  }
}
