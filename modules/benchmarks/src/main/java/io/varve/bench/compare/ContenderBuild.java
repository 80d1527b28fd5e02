package io.varve.bench.compare;

import io.varve.bench.stores.ContenderKind;
import io.varve.bench.worker.WorkerProcess;
import io.varve.bench.worker.WorkerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A store in a comparison, and the build that its worker runs. The worker of an earlier build must
 * understand the {@link WorkerRequest}s of this one.
 *
 * @param classPath of the worker
 */
record ContenderBuild(String label, ContenderKind kind, String classPath) {

  static ContenderBuild ofThisBuild(ContenderKind kind) {
    return new ContenderBuild(kind.label, kind, System.getProperty("java.class.path"));
  }

  /** Varve from the {@code benchmarks.jar} of an earlier commit. */
  static ContenderBuild earlier(Path jar) {
    return new ContenderBuild("varve-earlier", ContenderKind.VARVE, jar.toString());
  }

  WorkerProcess start(List<String> jvmOptions) throws IOException {
    return WorkerProcess.start(classPath, jvmOptions);
  }
}
