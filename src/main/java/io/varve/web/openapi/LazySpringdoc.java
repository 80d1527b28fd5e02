package io.varve.web.openapi;

import java.util.Arrays;
import java.util.List;
import org.springdoc.core.properties.SwaggerUiConfigProperties;
import org.springdoc.core.properties.SwaggerUiOAuthProperties;
import org.springdoc.core.providers.ObjectMapperProvider;
import org.springdoc.webmvc.api.OpenApiResource;
import org.springdoc.webmvc.ui.SwaggerIndexPageTransformer;
import org.springdoc.webmvc.ui.SwaggerIndexTransformer;
import org.springdoc.webmvc.ui.SwaggerWelcomeCommon;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Creates the beans of springdoc with the first request for the document or its page. Most servers
 * never get such a request, and springdoc would load a second Jackson at each start.
 */
@Configuration(proxyBeanMethods = false)
final class LazySpringdoc {
  /** These beans register themselves with Swagger when they are created; no bean asks for them. */
  private static final String[] SIDE_EFFECTS = {"modelConverterRegistrar", "initExtraSchemas"};

  @Bean
  static BeanFactoryPostProcessor springdocLazyInitializer() {
    return beans -> {
      List<String> springdoc =
          Arrays.stream(beans.getBeanDefinitionNames())
              .filter(name -> isSpringdocBean(beans, name))
              .toList();
      springdoc.forEach(name -> beans.getBeanDefinition(name).setLazyInit(true));
      for (String name : beans.getBeanNamesForType(OpenApiResource.class, false, false)) {
        beans.getBeanDefinition(name).setDependsOn(SIDE_EFFECTS);
      }
    };
  }

  private static boolean isSpringdocBean(ConfigurableListableBeanFactory beans, String name) {
    BeanDefinition definition = beans.getBeanDefinition(name);
    String factory = definition.getFactoryBeanName();
    String type = factory == null ? definition.getBeanClassName() : factory;
    return type != null && type.startsWith("org.springdoc.");
  }

  /** Replaces the bean of springdoc, which Spring MVC needs at the start. */
  @Bean
  SwaggerIndexTransformer lazyIndexTransformer(BeanFactory beans) {
    return (request, page, chain) ->
        new SwaggerIndexPageTransformer(
                beans.getBean(SwaggerUiConfigProperties.class),
                beans.getBean(SwaggerUiOAuthProperties.class),
                beans.getBean(SwaggerWelcomeCommon.class),
                beans.getBean(ObjectMapperProvider.class))
            .transform(request, page, chain);
  }
}
