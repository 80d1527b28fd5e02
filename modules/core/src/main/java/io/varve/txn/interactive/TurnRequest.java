package io.varve.txn.interactive;

import io.varve.model.Key;
import java.time.Duration;

/** Asks that a transaction wait for its turn on {@code key}, for at most {@code maxWait}. */
public record TurnRequest(Key key, Duration maxWait) {}
