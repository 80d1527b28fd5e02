package io.varve.evm.precompile;

import io.varve.evm.crypto.Bls12381;
import io.varve.evm.crypto.MissingLibraryException;
import org.jspecify.annotations.Nullable;

/** A contract that is built into the machine. Thread-safe; never changes or keeps its input. */
public interface Precompile {
  /** Returns the gas that a call costs, at most {@link Long#MAX_VALUE}, in constant time. */
  long gas(PrecompileInput input);

  /**
   * Runs a call whose {@link #gas} has been paid. Only that gas limits the time and memory of the
   * call.
   *
   * @param checkDeadline called between the steps of a long computation; may throw to end it
   * @return the output in a new array, or null if the call fails and consumes all its gas
   * @throws MissingLibraryException if this contract needs BLS12-381, and {@link
   *     Bls12381#isAvailable} is false
   */
  byte @Nullable [] run(PrecompileInput input, Runnable checkDeadline);
}
