package io.varve.spring.config.refresh;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.expression.ParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.SimpleEvaluationContext;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Finds the values with which the beans could not be created. It binds to throwaway objects, so no
 * part of the application sees such a value.
 */
record BeanCheck(ConfigurableListableBeanFactory beans, PropertiesBinder binder) {
  /**
   * Checks the log levels, and each {@code @ConfigurationProperties}, {@code @Value} and
   * {@code @Scheduled} of the beans with these names.
   */
  void check(ConfigurationChange change, Predicate<String> names)
      throws InvalidConfigurationException {
    LogLevels unused = LogLevels.of(change.after());
    for (PropertiesBean bean : PropertiesBean.affectedBy(change, beans)) {
      RuntimeException failure =
          names.test(bean.name())
              ? newFailure(change, environment -> binder.bind(bean, environment))
              : null;
      if (failure != null) {
        throw new InvalidConfigurationException(explain(failure, bean));
      }
    }
    for (String name : Stream.of(beans.getBeanDefinitionNames()).filter(names).toList()) {
      for (TypeDescriptor target : valuesOf(name)) {
        if (newFailure(change, environment -> convert(target, environment)) != null) {
          throw cannotBind(name, textOf(target), target.getResolvableType().toString());
        }
      }
      checkSchedules(name, change);
    }
  }

  /** Checks that each {@code @Value} of the beans with these names has its properties. */
  void requirePlaceholders(ConfigurableEnvironment environment, Predicate<String> names)
      throws InvalidConfigurationException {
    for (String name : Stream.of(beans.getBeanDefinitionNames()).filter(names).toList()) {
      for (TypeDescriptor target : valuesOf(name)) {
        if (!beans.getBeanDefinition(name).isLazyInit()
            && failure(each -> each.resolveRequiredPlaceholders(textOf(target)), environment)
                != null) {
          throw cannotBind(name, textOf(target), target.getResolvableType().toString());
        }
      }
    }
  }

  private static InvalidConfigurationException cannotBind(String bean, String text, String type) {
    String withoutDefaults = text.replaceAll("(\\$\\{[^:}]*):.*", "$1}");
    return new InvalidConfigurationException(
        "The bean %s cannot bind %s as %s.".formatted(bean, withoutDefaults, type));
  }

  private void checkSchedules(String beanName, ConfigurationChange change)
      throws InvalidConfigurationException {
    Class<?> type = declaredClassOf(beanName);
    for (Method method :
        type == null ? new Method[0] : ReflectionUtils.getUniqueDeclaredMethods(type)) {
      for (Scheduled schedule : method.getAnnotationsByType(Scheduled.class)) {
        checkSchedule(beanName, schedule.cron(), change, CronExpression::parse);
        for (String interval :
            List.of(
                schedule.fixedDelayString(),
                schedule.fixedRateString(),
                schedule.initialDelayString())) {
          checkSchedule(beanName, interval, change, DurationFormatterUtils::detectAndParse);
        }
      }
    }
  }

  private void checkSchedule(
      String beanName, String text, ConfigurationChange change, Consumer<String> parser)
      throws InvalidConfigurationException {
    Consumer<ConfigurableEnvironment> trial =
        environment -> {
          String resolved = environment.resolveRequiredPlaceholders(text);
          if (!resolved.isEmpty()
              && !resolved.contains("#{")
              && !resolved.equals(Scheduled.CRON_DISABLED)) {
            parser.accept(resolved);
          }
        };
    if (newFailure(change, trial) != null) {
      throw cannotBind(beanName, text, "a schedule");
    }
  }

  /**
   * Returns the failure of a trial with the new values, or null. A failure is ignored if the trial
   * also fails with the old values, or lacks a converter, because the new values are then not the
   * cause.
   */
  private @Nullable RuntimeException newFailure(
      ConfigurationChange change, Consumer<ConfigurableEnvironment> trial) {
    RuntimeException failure = failure(trial, change.after());
    return failure == null
            || binder.lacksBeansFor(failure)
            || failure(trial, change.before()) != null
        ? null
        : failure;
  }

  private static @Nullable RuntimeException failure(
      Consumer<ConfigurableEnvironment> trial, ConfigurableEnvironment environment) {
    try {
      trial.accept(environment);
      return null;
    } catch (RuntimeException e) {
      return e;
    }
  }

  /**
   * An annotation's own expression is evaluated without beans and classes, so that it has no
   * effects. If it needs them, it fails with the old values too.
   */
  private void convert(TypeDescriptor target, ConfigurableEnvironment environment) {
    String text = environment.resolveRequiredPlaceholders(textOf(target));
    if (textOf(target).startsWith("#{")) {
      Object value =
          new SpelExpressionParser()
              .parseExpression(text, ParserContext.TEMPLATE_EXPRESSION)
              .getValue(
                  SimpleEvaluationContext.forReadOnlyDataBinding().withInstanceMethods().build());
      beans.getTypeConverter().convertIfNecessary(value, target.getType(), target);
    } else if (!text.contains("#{")) {
      beans.getTypeConverter().convertIfNecessary(text, target.getType(), target);
    }
  }

  static String textOf(TypeDescriptor target) {
    return Objects.requireNonNull(target.getAnnotation(Value.class)).value();
  }

  /** Returns the fields, parameters and setters of a bean that have {@code @Value}. */
  List<TypeDescriptor> valuesOf(String beanName) {
    List<TypeDescriptor> points = new ArrayList<>();
    if (beans.getMergedBeanDefinition(beanName) instanceof RootBeanDefinition definition
        && definition.getResolvedFactoryMethod() != null) {
      addParameters(definition.getResolvedFactoryMethod(), points);
    }
    Class<?> declared = declaredClassOf(beanName);
    if (declared != null) {
      Stream.of(declared.getDeclaredConstructors())
          .forEach(constructor -> addParameters(constructor, points));
      ReflectionUtils.doWithFields(
          declared,
          field -> points.add(new TypeDescriptor(field)),
          field -> field.isAnnotationPresent(Value.class));
      ReflectionUtils.doWithMethods(
          declared,
          method -> addParameters(method, points),
          method ->
              method.isAnnotationPresent(Autowired.class)
                  || method.isAnnotationPresent(Value.class));
    }
    return points;
  }

  /** Returns null for a bean of Spring itself, or for a definition that only stands for another. */
  private @Nullable Class<?> declaredClassOf(String beanName) {
    Class<?> type =
        beans.getMergedBeanDefinition(beanName).isAbstract()
                || beans.containsBean(ScopedProxyUtils.getTargetBeanName(beanName))
            ? null
            : beans.getType(beanName, false);
    return type == null || type.getName().startsWith("org.springframework.")
        ? null
        : ClassUtils.getUserClass(type);
  }

  private static void addParameters(Executable executable, List<TypeDescriptor> points) {
    for (int i = 0; i < executable.getParameterCount(); i++) {
      MethodParameter parameter = MethodParameter.forExecutable(executable, i);
      if (parameter.hasParameterAnnotation(Value.class)) {
        points.add(new TypeDescriptor(parameter));
      } else if (executable.isAnnotationPresent(Value.class)) {
        points.add(
            new TypeDescriptor(
                ResolvableType.forMethodParameter(parameter), null, executable.getAnnotations()));
      }
    }
  }

  /**
   * Describes a binding failure. Spring's own messages are not used, because they quote the value,
   * which may be a secret.
   */
  private String explain(RuntimeException failure, PropertiesBean bean) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BindValidationException invalid) {
        String root = invalid.getValidationErrors().getName().toString();
        return invalid.getValidationErrors().getAllErrors().stream()
            .map(error -> explain(root, error))
            .sorted()
            .collect(Collectors.joining(" "));
      }
      if (cause instanceof UnboundConfigurationPropertiesException unknown) {
        return "The application has no setting "
            + unknown.getUnboundProperties().iterator().next().getName()
            + ".";
      }
    }
    return failure instanceof BindException unbound
        ? unbound.getName() + " does not bind as " + unbound.getTarget().getType() + "."
        : "The properties " + bean.prefix() + " do not bind.";
  }

  private String explain(String root, ObjectError error) {
    String property =
        error instanceof FieldError field
            ? (root.isEmpty() ? "" : root + ".")
                + DataObjectPropertyName.toDashedForm(field.getField())
            : root;
    return property + " " + binder.describe(error) + ".";
  }
}
