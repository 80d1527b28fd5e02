package io.varve.evm.rpc;

import io.varve.model.LimitErrors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs requests on the calling thread, and refuses them as a test chooses. */
final class TestHost implements RpcRequestContext {
  /** The work of each step so far. */
  final List<MethodKind> steps = new ArrayList<>();

  int maxSteps = Integer.MAX_VALUE;
  long freeBytes = Long.MAX_VALUE;
  boolean isInStep;
  String caller = "alice";

  TestRpc client(JsonRpc endpoint) {
    return new TestRpc(
        body ->
            endpoint.handle(body.getBytes(StandardCharsets.UTF_8), this).stream()
                .map(part -> new String(part, StandardCharsets.UTF_8))
                .collect(Collectors.joining()));
  }

  @Override
  public String caller() {
    return caller;
  }

  @Override
  public void requireWriter() {
    // Every caller may write here; EvmIT tests the rights.
  }

  @Override
  public <T> T run(MethodKind work, Supplier<T> step) {
    if (steps.size() >= maxSteps) {
      throw LimitErrors.tooManyRequests("No thread.", maxSteps, 1);
    }
    steps.add(work);
    isInStep = true;
    try {
      return step.get();
    } finally {
      isInStep = false;
    }
  }

  @Override
  public void hold(long bytes) {
    if (bytes > freeBytes) {
      throw LimitErrors.tooManyRequests("No memory.", freeBytes, 1);
    }
    freeBytes -= bytes;
  }
}
