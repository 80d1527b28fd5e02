package io.varve.web;

import org.springframework.core.Ordered;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Ensures that no test class finds the keys or open revisions of another class. Spring shares an
 * application context between classes with equal settings, and the classes that run in one process
 * differ from build to build. The {@link SharedServer} gets an empty store after each class; every
 * other context is closed.
 */
public final class FreshContext implements TestExecutionListener, Ordered {
  /** The first listener is told last that a class has ended. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void beforeTestClass(TestContext test) {
    if (test.hasApplicationContext() && usesSharedServer(test)) {
      SharedServer.resume(test.getApplicationContext());
    }
  }

  @Override
  public void afterTestClass(TestContext test) {
    if (!test.hasApplicationContext()) {
      return;
    }
    boolean isReusable = false;
    try {
      if (usesSharedServer(test)) {
        SharedServer.reset(test.getApplicationContext());
        isReusable = true;
      }
    } finally {
      if (!isReusable) {
        test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
      }
    }
  }

  /** Looks for the annotation first, because some modules run without the server's classes. */
  private static boolean usesSharedServer(TestContext test) {
    return test.getTestClass().isAnnotationPresent(VarveServer.class)
        && SharedServer.isUsedBy(test.getTestClass());
  }
}
