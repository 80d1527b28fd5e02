package io.varve.etcd.kv;

import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.ResponseOp;
import io.varve.etcd.api.TxnResponse;

/**
 * Replaces the provisional revision in the results of a call with the revision of its commit. The
 * results were built with the revision that follows the snapshot, but a commit to other keys may
 * have taken that revision.
 */
record RevisionReplacement(long pending, long committed) {
  TxnResponse.Builder apply(TxnResponse.Builder response) {
    if (pending != 0 && pending != committed) {
      response.getResponsesBuilderList().forEach(this::apply);
    }
    return response;
  }

  private void apply(ResponseOp.Builder result) {
    switch (result.getResponseCase()) {
      case RESPONSE_RANGE -> apply(result.getResponseRangeBuilder());
      case RESPONSE_PUT -> apply(result.getResponsePutBuilder().getHeaderBuilder());
      case RESPONSE_DELETE_RANGE ->
          apply(result.getResponseDeleteRangeBuilder().getHeaderBuilder());
      case RESPONSE_TXN -> apply(result.getResponseTxnBuilder());
      case RESPONSE_NOT_SET -> {}
    }
  }

  private void apply(RangeResponse.Builder range) {
    apply(range.getHeaderBuilder());
    for (int i = 0; i < range.getKvsCount(); i++) {
      KeyValue entry = range.getKvs(i);
      if (entry.getModRevision() == pending) {
        range.setKvs(
            i,
            entry.toBuilder()
                .setModRevision(committed)
                .setCreateRevision(replace(entry.getCreateRevision())));
      }
    }
  }

  private void apply(ResponseHeader.Builder header) {
    header.setRevision(replace(header.getRevision()));
  }

  private long replace(long revision) {
    return revision == pending ? committed : revision;
  }
}
