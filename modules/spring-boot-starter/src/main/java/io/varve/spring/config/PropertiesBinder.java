package io.varve.spring.config;

import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/**
 * Binds properties to objects in the same way as Spring Boot binds them to beans. The check methods
 * bind to throwaway objects, so that an invalid value is found before any part of the application
 * sees the value. {@link #bindAheadOfBoot} binds the real beans.
 */
final class PropertiesBinder {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);

  /**
   * The name of the validator bean that Spring Boot creates if Jakarta Validation is on the class
   * path.
   */
  private static final String BEAN_VALIDATOR = "defaultValidator";

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;

  PropertiesBinder(ConfigurableApplicationContext context) {
    this.context = context;
    this.beans = context.getBeanFactory();
  }

  /** Checks that a bean with {@code @ConfigurationProperties} can take the new values. */
  void check(ConfigurationPropertiesBean bean, ConfigurationChange change)
      throws InvalidConfigurationException {
    RuntimeException failure = newFailure(change, environment -> bind(bean, environment));
    if (failure != null) {
      throw new InvalidConfigurationException(explain(failure, bean));
    }
  }

  /**
   * Checks that each {@code @Value} of a bean can accept the new values, without creating the bean.
   */
  void checkValues(String beanName, ConfigurationChange change)
      throws InvalidConfigurationException {
    for (TypeDescriptor target : injectionPoints(beanName)) {
      Value value = target.getAnnotation(Value.class);
      // Expressions are skipped, because they may call other beans. They are evaluated only when
      // the bean is created.
      if (value != null
          && !value.value().contains("#{")
          && newFailure(change, environment -> convert(value, target, environment)) != null) {
        throw new InvalidConfigurationException(
            "The bean "
                + beanName
                + " cannot bind "
                + value.value()
                + " as "
                + target.getResolvableType()
                + ".");
      }
    }
  }

  /**
   * Returns the failure of a trial with the new values, or null if the trial succeeds. A failure is
   * ignored if the trial also fails with the current values, because the new values are then not
   * the cause.
   */
  private static @Nullable RuntimeException newFailure(
      ConfigurationChange change, Consumer<ConfigurableEnvironment> trial) {
    RuntimeException failure = failure(trial, change.after());
    return failure == null || failure(trial, change.before()) != null ? null : failure;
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

  /** Returns a new object of the bean's class, with the properties of {@code environment}. */
  Object bind(ConfigurationPropertiesBean bean, ConfigurableEnvironment environment) {
    Object instance = Objects.requireNonNull(bean.getInstance());
    Class<?> type = AopUtils.getTargetClass(instance);
    if (bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
      return bind(bean, Bindable.of(type), environment);
    }
    // The bean method of a resource is not called, because the method may also open the resource.
    Object fresh =
        instance instanceof AutoCloseable
            ? BeanUtils.instantiateClass(type)
            : UnboundBeanFactory.create(context, bean.getName());
    if (isSame(fresh, instance)) {
      throw new BeanCreationException(bean.getName(), "Its method always returns the same object.");
    }
    return bind(bean, Bindable.ofInstance(fresh), environment);
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(Object fresh, Object instance) {
    return fresh == instance || fresh == AopProxyUtils.getSingletonTarget(instance);
  }

  /**
   * Binds a real bean before Spring Boot binds it. Spring Boot's binder remembers which prefixes
   * had no properties, and for such a prefix it skips a class that has no default constructor.
   * Without this method, such a bean would ignore all keys that are added after the startup.
   */
  void bindAheadOfBoot(
      ConfigurationPropertiesBean bean, Object target, ConfigurableEnvironment environment) {
    try {
      bind(bean, Bindable.ofInstance(target), environment);
    } catch (BindException e) {
      log.debug("Only Spring Boot's binder can bind " + bean.getName() + ".", e);
    }
  }

  /** Binds the properties of {@code environment} to {@code target}, and returns the object. */
  private Object bind(
      ConfigurationPropertiesBean bean, Bindable<?> target, ConfigurableEnvironment environment) {
    var converters = new ApplicationConversionService();
    ApplicationConversionService.addBeans(converters, beans);
    var binder =
        new Binder(
            ConfigurationPropertySources.get(environment),
            new PropertySourcesPlaceholdersResolver(environment),
            converters,
            beans::copyRegisteredEditorsTo);
    ConfigurationProperties annotation = bean.getAnnotation();
    BindHandler handler =
        annotation.ignoreInvalidFields() ? new IgnoreErrorsBindHandler() : BindHandler.DEFAULT;
    if (!annotation.ignoreUnknownFields()) {
      handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
    }
    handler = new ValidationBindHandler(handler, validators(bean).toArray(Validator[]::new));
    Supplier<?> instance = target.getValue();
    if (instance == null) {
      return binder.bindOrCreate(annotation.prefix(), target, handler);
    }
    binder.bind(annotation.prefix(), target, handler);
    return instance.get();
  }

  private List<Validator> validators(ConfigurationPropertiesBean bean) {
    List<Validator> validators = new ArrayList<>();
    if (context.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)) {
      validators.add(
          context.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class));
    }
    if (bean.asBindTarget().getAnnotation(Validated.class) != null
        && context.containsBean(BEAN_VALIDATOR)) {
      validators.add(context.getBean(BEAN_VALIDATOR, Validator.class));
    }
    if (bean.getInstance() instanceof Validator itself) {
      validators.add(itself);
    }
    return validators;
  }

  private void convert(Value value, TypeDescriptor target, ConfigurableEnvironment environment) {
    String text = environment.resolveRequiredPlaceholders(value.value());
    if (!text.contains("#{")) {
      beans.getTypeConverter().convertIfNecessary(text, target.getType(), target);
    }
  }

  /**
   * Returns the fields of a bean, and the parameters of its constructors and its factory method.
   */
  private List<TypeDescriptor> injectionPoints(String beanName) {
    List<TypeDescriptor> points = new ArrayList<>();
    Consumer<Executable> addParameters =
        executable -> {
          for (int i = 0; i < executable.getParameterCount(); i++) {
            points.add(new TypeDescriptor(MethodParameter.forExecutable(executable, i)));
          }
        };
    if (beans.getMergedBeanDefinition(beanName) instanceof RootBeanDefinition definition
        && definition.getResolvedFactoryMethod() != null) {
      addParameters.accept(definition.getResolvedFactoryMethod());
    }
    Class<?> type = beans.getType(beanName);
    if (type != null) {
      Class<?> declared = ClassUtils.getUserClass(type);
      Arrays.stream(declared.getDeclaredConstructors()).forEach(addParameters);
      ReflectionUtils.doWithFields(declared, field -> points.add(new TypeDescriptor(field)));
    }
    return points;
  }

  /**
   * Describes a binding failure. Spring's own messages are not used, because they quote the value,
   * which may be a secret.
   */
  private static String explain(RuntimeException failure, ConfigurationPropertiesBean bean) {
    String prefix = bean.getAnnotation().prefix();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BindValidationException invalid) {
        String root = invalid.getValidationErrors().getName().toString();
        return invalid.getValidationErrors().getAllErrors().stream()
            .map(
                error ->
                    "The property "
                        + (error instanceof FieldError field ? root + "." + field.getField() : root)
                        + " is invalid: "
                        + Objects.requireNonNullElse(
                            error.getDefaultMessage(), String.valueOf(error.getCode()))
                        + ".")
            .collect(Collectors.joining(" "));
      }
      if (cause instanceof UnboundConfigurationPropertiesException unknown) {
        return "The application has no setting "
            + unknown.getUnboundProperties().iterator().next().getName()
            + ".";
      }
    }
    return failure instanceof BindException unbound
        ? "The property "
            + unbound.getName()
            + " does not bind as "
            + unbound.getTarget().getType()
            + "."
        : "The properties " + prefix + " do not bind.";
  }
}
