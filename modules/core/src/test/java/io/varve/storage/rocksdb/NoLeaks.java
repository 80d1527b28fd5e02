package io.varve.storage.rocksdb;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Fails a test that leaves a native object open which was not open before it. Add it with {@code
 * ExtendWith}; not for tests that run in parallel.
 */
public final class NoLeaks implements BeforeEachCallback, AfterEachCallback {
  private static final Namespace NAMESPACE = Namespace.create(NoLeaks.class);

  @Override
  public void beforeEach(ExtensionContext context) {
    context.getStore(NAMESPACE).put(NoLeaks.class, NativeLeakDetector.open());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Long before = context.getStore(NAMESPACE).remove(NoLeaks.class, Long.class);
    long leaked = before == null ? 0 : NativeLeakDetector.open() - before;
    if (leaked != 0) {
      throw new AssertionError("The test changed the number of native objects by " + leaked);
    }
  }
}
