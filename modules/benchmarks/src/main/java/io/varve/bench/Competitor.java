package io.varve.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A store in a comparison, and the build that its worker runs. The worker of an earlier build must
 * understand the {@link Command}s of this one.
 *
 * @param classPath of the worker
 */
record Competitor(String label, ContenderKind kind, String classPath) {

  static Competitor ofThisBuild(ContenderKind kind) {
    return new Competitor(kind.label, kind, System.getProperty("java.class.path"));
  }

  /** Varve from the {@code benchmarks.jar} of an earlier commit. */
  static Competitor earlier(Path jar) {
    return new Competitor("varve-earlier", ContenderKind.VARVE, jar.toString());
  }

  WorkerProcess start(List<String> jvmOptions, Freezer freezer) throws IOException {
    return WorkerProcess.start(classPath, jvmOptions, freezer);
  }

  @Override
  public String toString() {
    return label;
  }
}
