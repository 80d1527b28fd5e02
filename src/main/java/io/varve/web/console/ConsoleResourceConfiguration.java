package io.varve.web.console;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.Resource;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpStatus;
import org.springframework.util.DigestUtils;
import org.springframework.web.servlet.config.annotation.ResourceHandlerRegistry;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.resource.LiteWebJarsResourceResolver;

/** Serves the files of the console, and the files of the libraries that the console uses. */
@Configuration(proxyBeanMethods = false)
final class ConsoleResourceConfiguration implements WebMvcConfigurer {
  private static final String LIBRARIES =
      "/console/lib/{library:lit-html|uplot|diff|codemirror|js-yaml}/**";

  @Override
  public void addViewControllers(ViewControllerRegistry registry) {
    for (String path : List.of("/", "/console")) {
      // With a status, the location stays relative, so a proxy may end TLS or strip a path.
      registry.addRedirectViewController(path, "console/").setStatusCode(HttpStatus.FOUND);
    }
    registry.addViewController("/console/").setViewName("forward:/console/index.html");
  }

  @Override
  public void addResourceHandlers(ResourceHandlerRegistry registry) {
    registry
        .addResourceHandler("/console/**")
        .addResourceLocations("classpath:/console/")
        .setCacheControl(CacheControl.noCache())
        .setUseLastModified(false)
        .setEtagGenerator(ConsoleResourceConfiguration::tag);
    registry
        .addResourceHandler(LIBRARIES)
        .addResourceLocations("classpath:/META-INF/resources/webjars/")
        .setCacheControl(CacheControl.noCache())
        .setUseLastModified(false)
        .setEtagGenerator(ConsoleResourceConfiguration::tag)
        .resourceChain(true)
        .addResolver(new LiteWebJarsResourceResolver());
  }

  /**
   * Computes an ETag from the content, because files of two versions may have the same time. The
   * tag is weak, because Tomcat does not compress a response with a strong tag.
   */
  private static String tag(Resource file) {
    try {
      return "W/\"" + DigestUtils.md5DigestAsHex(file.getContentAsByteArray()) + '"';
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
