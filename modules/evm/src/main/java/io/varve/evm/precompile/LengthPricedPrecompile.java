package io.varve.evm.precompile;

import io.varve.evm.crypto.MalformedInputException;
import org.jspecify.annotations.Nullable;

/** A precompile whose gas depends only on the length of its input. */
record LengthPricedPrecompile(Price price, int maxCopiedBytes, Operation operation)
    implements Precompile {
  interface Price {
    long gas(long inputBytes);
  }

  interface Operation {
    byte[] apply(byte[] input, Runnable checkDeadline) throws MalformedInputException;
  }

  @Override
  public long gas(PrecompileInput input) {
    return price.gas(input.length());
  }

  @Override
  public byte @Nullable [] run(PrecompileInput input, Runnable checkDeadline) {
    try {
      return operation.apply(
          input.bytes(0, Math.min(input.length(), maxCopiedBytes)), checkDeadline);
    } catch (MalformedInputException _) {
      return null;
    }
  }
}
