package io.varve.txn;

import io.varve.model.IdempotencyRecord;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A requester with these records and this stand-in. */
@NullMarked
public record TestRequester<T>(Requester<T> source, @Nullable Runnable standIn)
    implements Requester<T> {
  @Override
  public List<IdempotencyRecord> records(Executed<T> pending) {
    return source.records(pending);
  }
}
