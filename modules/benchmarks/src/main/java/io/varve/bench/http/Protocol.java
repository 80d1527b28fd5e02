package io.varve.bench.http;

/**
 * The requests to one kind of server, and the reading of its responses.
 *
 * <p>The protocols of peers are implemented here, as far as put and get need them, so that all
 * servers get the same load from the same thread. The generator shares the cores with the server,
 * and a client library would take a different share from each peer.
 */
interface Protocol {
  /** Returns the bytes of a request, with holes for keys and values. */
  RequestTemplate template(LoadWorkload workload);

  /** Returns the state of one connection that sends such requests. */
  Codec newCodec(LoadWorkload workload);
}
