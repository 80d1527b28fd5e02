package io.varve.etcd.kv;

import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.model.Caller;

/** The information about a call that is needed to execute its request. */
public interface RequestContext {
  Caller caller();

  HeapMeter heap();

  /** Throws if the call must end, so that long work stops once its client has left. */
  void requireLive();

  /** Returns the header of a response at {@code revision}. */
  ResponseHeader header(long revision);
}
