package io.varve.client;

/**
 * One attempt at a call, ready to be sent.
 *
 * @param node the base URI to send it to
 * @param credentials the token and the application's headers, which a proxy may need to see; only
 *     calls with equal ones share a request
 * @param headers the headers of this call alone, with those of its trace
 */
record Attempt(Call call, String node, Headers credentials, Headers headers) {
  /** Returns this attempt with more headers, which replace those of the same name. */
  Attempt with(Headers more) {
    return new Attempt(call, node, credentials, headers.with(more));
  }
}
