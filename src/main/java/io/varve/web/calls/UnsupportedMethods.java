package io.varve.web.calls;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/**
 * Creates the delegates of {@link CallRequest} and {@link CallResponse}. A method that these
 * wrappers do not override must not reach the shared request, because the shared request describes
 * no single call and is not thread-safe.
 */
final class UnsupportedMethods {
  private UnsupportedMethods() {}

  /**
   * Returns an instance of an interface, every method of which throws {@link
   * UnsupportedOperationException}.
   */
  static <T> T of(Class<T> type) {
    InvocationHandler refusal =
        (_, method, _) -> {
          throw new UnsupportedOperationException(
              "A call of a shared request does not support %s.%s. Override the method in CallRequest or CallResponse."
                  .formatted(type.getSimpleName(), method.getName()));
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, refusal));
  }
}
