package io.varve.etcd.kv;

import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.model.Caller;

/** What the execution of a request needs to know of its call. */
public interface RequestContext {
  Caller caller();

  HeapMeter heap();

  /** Throws if the call must end, so that long work stops once its client has left. */
  void requireLive();

  /** Returns the header of a response at {@code revision}. */
  ResponseHeader header(long revision);
}
