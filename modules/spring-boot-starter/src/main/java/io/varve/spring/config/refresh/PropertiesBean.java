package io.varve.spring.config.refresh;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.annotation.Validated;

/** The definition of a bean with {@code @ConfigurationProperties}. The bean need not exist. */
record PropertiesBean(
    String name,
    Class<?> type,
    ConfigurationProperties annotation,
    boolean isValidated,
    BeanDefinition definition) {
  static @Nullable PropertiesBean of(ConfigurableListableBeanFactory beans, String name) {
    BeanDefinition definition = beans.getMergedBeanDefinition(name);
    if (definition.isAbstract() || beans.containsBean(ScopedProxyUtils.getTargetBeanName(name))) {
      return null;
    }
    ConfigurationProperties annotation =
        beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
    Class<?> type = annotation == null ? null : beans.getType(name, false);
    return annotation == null || type == null
        ? null
        : new PropertiesBean(
            name,
            ClassUtils.getUserClass(type),
            Objects.requireNonNullElse(ofFactoryMethod(definition), annotation),
            beans.findAnnotationOnBean(name, Validated.class, false) != null,
            definition);
  }

  /** For Spring Boot, the annotation of a {@code @Bean} method outranks that of the class. */
  private static @Nullable ConfigurationProperties ofFactoryMethod(BeanDefinition definition) {
    return definition instanceof RootBeanDefinition root && root.getResolvedFactoryMethod() != null
        ? AnnotatedElementUtils.findMergedAnnotation(
            root.getResolvedFactoryMethod(), ConfigurationProperties.class)
        : null;
  }

  static List<PropertiesBean> affectedBy(
      ConfigurationChange change, ConfigurableListableBeanFactory beans) {
    return Stream.of(beans.getBeanDefinitionNames())
        .flatMap(name -> Stream.ofNullable(of(beans, name)))
        .filter(bean -> change.affects(bean.prefix()))
        .toList();
  }

  String prefix() {
    return annotation.prefix();
  }

  boolean isValueObject() {
    return definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
  }

  /** A resource, such as a connection pool, reads its settings only before it is opened. */
  boolean isResource() {
    return AutoCloseable.class.isAssignableFrom(type);
  }

  List<Method> initMethods() {
    return callbacks(
        "PostConstruct",
        InitializingBean.class.isAssignableFrom(type) ? "afterPropertiesSet" : null,
        definition.getInitMethodName());
  }

  /**
   * Whether the init method starts something that the destroy method ends, so that neither can be
   * repeated without harm.
   */
  boolean hasLifecycle() {
    return !initMethods().isEmpty()
        && !callbacks(
                "PreDestroy",
                DisposableBean.class.isAssignableFrom(type) ? "destroy" : null,
                definition.getDestroyMethodName())
            .isEmpty();
  }

  private List<Method> callbacks(
      String annotationName, @Nullable String ofInterface, @Nullable String configured) {
    return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
        .filter(method -> method.getParameterCount() == 0)
        .filter(
            method ->
                method.getName().equals(ofInterface)
                    || method.getName().equals(configured)
                    || MergedAnnotations.from(method)
                        .isPresent("jakarta.annotation." + annotationName))
        .toList();
  }
}
