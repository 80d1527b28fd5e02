package io.varve.spring.listener;

import io.varve.client.TransactionOptions;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveValue;
import io.varve.client.queue.QueueJob;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JacksonException;

/** Calls the method of a listener. Thread-safe. */
final class ListenerMethod {
  private final Object bean;
  private final Method method;
  private final List<Type> parameters;

  /**
   * Checks the signature of {@code declared}.
   *
   * @param bean the bean, which may be a proxy
   * @throws IllegalArgumentException if the method cannot be that of a listener
   */
  ListenerMethod(Object bean, Method declared) {
    if (declared.getReturnType() != void.class
        || AnnotatedElementUtils.hasAnnotation(declared, Async.class)) {
      throw new IllegalArgumentException(
          "The method must return void and must not be @Async, because its work counts as done when"
              + " it returns.");
    }
    Class<?> owner = AopProxyUtils.ultimateTargetClass(bean);
    this.parameters =
        Stream.of(declared.getGenericParameterTypes())
            .map(type -> GenericTypeResolver.resolveType(type, owner))
            .toList();
    if (parameters.stream().filter(type -> !type.equals(QueueJob.class)).count() > 1) {
      throw new IllegalArgumentException(
          "The method may have only one parameter for the value of the job, and one of"
              + " type QueueJob.");
    }
    this.bean = bean;
    this.method = AopUtils.selectInvocableMethod(declared, bean.getClass());
    ReflectionUtils.makeAccessible(method);
  }

  /** Returns the definition of the transactions of the listener with this name. */
  static TransactionDefinition transaction(String name) {
    var definition = new DefaultTransactionAttribute();
    definition.setLabels(List.of("listener " + name));
    definition.setName("@VarveListener " + name);
    definition.setTimeout(Math.toIntExact(TransactionOptions.LONGEST_TIMEOUT.toSeconds()));
    return definition;
  }

  List<Type> parameters() {
    return parameters;
  }

  /**
   * Calls the method with a job, and rethrows any exception from the method.
   *
   * @throws RejectJobException if the value of the job cannot be converted to the type of the
   *     parameter
   */
  void invoke(VarveClient client, QueueJob job) throws Throwable {
    call(
        parameters.stream()
            .map(type -> type.equals(QueueJob.class) ? job : convert(client, job.value(), type))
            .toArray());
  }

  /** Calls the method, and rethrows any exception from the method. */
  void call(Object... arguments) throws Throwable {
    try {
      method.invoke(bean, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    } finally {
      boolean unused = Thread.interrupted(); // an interrupt would abort later requests
    }
  }

  private static Object convert(VarveClient client, VarveValue value, Type type) {
    if (type.equals(VarveValue.class)) {
      return value;
    } else if (type.equals(byte[].class)) {
      return value.bytes();
    }
    try {
      if (type.equals(String.class)
          && !(value.contentType().contains("json") && value.text().startsWith("\""))) {
        return value.text();
      }
      if (type instanceof Class<?> plain) {
        return client.fromJson(value, plain);
      }
      Object read =
          client.jsonMapper().readValue(value.bytes(), client.jsonMapper().constructType(type));
      if (read == null) {
        throw new RejectJobException("The value is null, not a " + type.getTypeName() + '.');
      }
      return read;
    } catch (VarveException mismatch) {
      throw new RejectJobException(mismatch.problem().detail());
    } catch (IllegalStateException | JacksonException e) {
      // Jackson's message is left out, because it may quote the value.
      throw new RejectJobException("The value cannot be read as a " + type.getTypeName() + '.');
    }
  }
}
