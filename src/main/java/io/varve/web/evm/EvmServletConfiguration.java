package io.varve.web.evm;

import io.varve.evm.ChainSettings;
import io.varve.web.problem.ProblemAdvice;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.context.support.HttpRequestHandlerServlet;

/** Configures the servlet that serves JSON-RPC beside Spring MVC. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.evm.enabled")
final class EvmServletConfiguration {

  @Bean(EvmFastPathHandler.NAME)
  EvmFastPathHandler evmHandler(
      ChainSettings chain, EvmController controller, ProblemAdvice problems) {
    return new EvmFastPathHandler(chain.name(), controller, problems);
  }

  @Bean
  ServletRegistrationBean<HttpRequestHandlerServlet> evmServlet(ChainSettings chain) {
    var servlet =
        new ServletRegistrationBean<>(
            new HttpRequestHandlerServlet(), EvmController.PATH + "/" + chain.name());
    servlet.setName(EvmFastPathHandler.NAME);
    return servlet;
  }
}
