package io.varve.spring.config.refresh;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.validation.ObjectError;
import org.springframework.validation.Validator;

/** Binds properties to objects in the same way as Spring Boot binds them to beans. */
final class PropertiesBinder {
  private static final Log log = LogFactory.getLog(Environments.LOGGER);

  /**
   * The name of the validator bean that Spring Boot creates if Jakarta Validation is on the class
   * path.
   */
  private static final String BEAN_VALIDATOR = "defaultValidator";

  private final @Nullable ConfigurableApplicationContext context;
  private final Set<String> fixedMessages = new HashSet<>();
  private @Nullable Validator constraints;

  /** Creates a binder. {@code context} is null before the start, when no bean may be created. */
  PropertiesBinder(@Nullable ConfigurableApplicationContext context) {
    this.context = context;
  }

  /**
   * Returns a new and validated object of the bean's class, with the properties of {@code
   * environment}.
   */
  Object bind(PropertiesBean bean, ConfigurableEnvironment environment) {
    return bind(bean, environment, handler(bean));
  }

  private Object bind(
      PropertiesBean bean, ConfigurableEnvironment environment, BindHandler parent) {
    BindHandler handler = parent;
    if (!bean.annotation().ignoreUnknownFields()) {
      handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
    }
    handler = new ValidationBindHandler(handler, validators(bean).toArray(Validator[]::new));
    if (bean.isValueObject()) {
      return binder(environment).bindOrCreate(bean.prefix(), Bindable.of(bean.type()), handler);
    }
    Object fresh = create(bean);
    binder(environment).bind(bean.prefix(), Bindable.ofInstance(fresh), handler);
    return fresh;
  }

  /** Returns the names of the bean's maps, or its prefix if no second object can be bound. */
  List<ConfigurationPropertyName> mapsOf(PropertiesBean bean, ConfigurableEnvironment environment) {
    List<ConfigurationPropertyName> maps = new ArrayList<>();
    BindHandler notingMaps =
        new AbstractBindHandler(handler(bean)) {
          @Override
          public Object onSuccess(
              ConfigurationPropertyName name,
              Bindable<?> part,
              BindContext binding,
              Object result) {
            if (result instanceof Map) {
              maps.add(name);
            }
            return result;
          }
        };
    try {
      Object unused = bind(bean, environment, notingMaps);
      return List.copyOf(maps);
    } catch (RuntimeException e) {
      return List.of(ConfigurationPropertyName.of(bean.prefix()));
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private Object create(PropertiesBean bean) {
    // The bean method of a resource is not called, because the method may also open the resource.
    if (context == null || bean.isResource()) {
      return BeanUtils.instantiateClass(bean.type());
    }
    Object fresh = UnboundBeanFactory.create(context, bean.name());
    Object running = context.getBeanFactory().getSingleton(bean.name());
    if (running != null
        && (fresh == running || fresh == AopProxyUtils.getSingletonTarget(running))) {
      throw new BeanCreationException(bean.name(), "Its method always returns the same object.");
    }
    return fresh;
  }

  /**
   * Binds only the changed properties, and the lists and entries of maps that contain them, to a
   * running bean.
   */
  void bindChanged(PropertiesBean bean, Object target, ConfigurationChange change) {
    List<ConfigurationPropertyName> changed = change.below(bean.prefix());
    List<ConfigurationPropertyName> wholes = new ArrayList<>();
    List<ConfigurationPropertyName> maps = new ArrayList<>();
    binder(change.after())
        .bind(
            bean.prefix(),
            Bindable.ofInstance(target),
            new AbstractBindHandler(handler(bean)) {
              @Override
              public <T> @Nullable Bindable<T> onStart(
                  ConfigurationPropertyName name, Bindable<T> part, BindContext binding) {
                if (wholes.stream().noneMatch(whole -> whole.isAncestorOf(name))) {
                  if (changed.stream()
                      .noneMatch(each -> name.equals(each) || name.isAncestorOf(each))) {
                    return null;
                  }
                  if (maps.stream().anyMatch(map -> map.isAncestorOf(name))) {
                    wholes.add(name);
                  } else if (part.getValue() != null && part.getValue().get() instanceof Map) {
                    maps.add(name);
                  } else if (binding.getDepth() > 0
                      && isReplacedAsAWhole(part.getType().toClass())) {
                    wholes.add(name);
                  }
                }
                return part;
              }
            });
  }

  /**
   * Binds a real bean before Spring Boot binds it. Spring Boot's binder remembers which prefixes
   * had no properties, and for such a prefix it skips a class that has no default constructor.
   * Without this method, such a bean would ignore all keys that are added after the startup.
   */
  void bindAheadOfBoot(PropertiesBean bean, Object target, ConfigurableEnvironment environment) {
    try {
      binder(environment).bind(bean.prefix(), Bindable.ofInstance(target), handler(bean));
    } catch (BindException e) {
      log.debug("Only Spring Boot's binder can bind " + bean.name() + ".", e);
    }
  }

  /** Whether a binding has failed before the start for lack of a converter, which may be a bean. */
  boolean lacksBeansFor(RuntimeException failure) {
    return context == null
        && NestedExceptionUtils.getMostSpecificCause(failure) instanceof ConverterNotFoundException;
  }

  /** Whether the binder builds a value of this type anew, instead of calling its setters. */
  static boolean isReplacedAsAWhole(Class<?> type) {
    return type.isArray()
        || type.isRecord()
        || Map.class.isAssignableFrom(type)
        || Collection.class.isAssignableFrom(type)
        || type.getName().startsWith("java.")
        || BindConstructorProvider.DEFAULT.getBindConstructor(type, false) != null;
  }

  private static BindHandler handler(PropertiesBean bean) {
    BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler();
    return bean.annotation().ignoreInvalidFields() ? new IgnoreErrorsBindHandler(handler) : handler;
  }

  private Binder binder(ConfigurableEnvironment environment) {
    var converters = new ApplicationConversionService();
    if (context != null) {
      ApplicationConversionService.addBeans(converters, context.getBeanFactory());
    }
    return new Binder(
        ConfigurationPropertySources.get(environment),
        new PropertySourcesPlaceholdersResolver(environment),
        converters,
        context == null ? null : context.getBeanFactory()::copyRegisteredEditorsTo);
  }

  private List<Validator> validators(PropertiesBean bean) {
    List<Validator> validators = new ArrayList<>();
    if (context != null
        && context.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)) {
      validators.add(
          context.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class));
    }
    if (bean.isValidated() && JakartaValidation.isPresent()) {
      if (constraints == null) {
        constraints =
            context != null && context.containsBean(BEAN_VALIDATOR)
                ? context.getBean(BEAN_VALIDATOR, Validator.class)
                : JakartaValidation.newValidator();
      }
      validators.add(notingFixedMessages(constraints));
    }
    if (Validator.class.isAssignableFrom(bean.type())) {
      validators.add(
          Validator.forInstanceOf(
              Validator.class, (itself, errors) -> itself.validate(itself, errors)));
    }
    return validators;
  }

  /** Spring Boot's copy of an error no longer tells where its message is from. */
  private Validator notingFixedMessages(Validator validator) {
    return Validator.forInstanceOf(
        Object.class,
        (target, errors) -> {
          if (validator.supports(target.getClass())) {
            validator.validate(target, errors);
            errors.getAllErrors().stream()
                .flatMap(error -> Stream.ofNullable(JakartaValidation.fixedMessage(error)))
                .forEach(fixedMessages::add);
          }
        });
  }

  /** Returns the message of a failed validation, unless that message may quote a value. */
  String describe(ObjectError error) {
    String message = String.valueOf(error.getDefaultMessage());
    return fixedMessages.contains(message) ? message : "fails the check " + error.getCode();
  }
}
