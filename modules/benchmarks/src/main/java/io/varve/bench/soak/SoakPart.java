package io.varve.bench.soak;

import java.util.List;
import java.util.Map;

/**
 * One of the runs on a store.
 *
 * @param environment what the run depends on beside the code, by name
 * @param result what it has shown
 */
record SoakPart(Map<String, String> environment, SoakResult result) {
  static boolean arePassed(List<SoakPart> parts) {
    return parts.stream().allMatch(part -> part.result().isPassed());
  }
}
