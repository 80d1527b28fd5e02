package io.varve.web.filter;

import io.varve.security.AuthenticationMode;
import io.varve.web.auth.AuditLog;
import io.varve.web.auth.AuthenticationFilter;
import io.varve.web.compression.DecompressedRequest;
import io.varve.web.forward.LeaderRoutingFilter;
import io.varve.web.http.NodeHeader;
import io.varve.web.http.SecurityHeaders;
import io.varve.web.limits.ByteBudget;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.routing.DataCallRouter;
import io.varve.web.tomcat.CompleteResponseValve;
import io.varve.web.tomcat.OpenConnections;
import io.varve.web.tomcat.TomcatConfiguration;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/**
 * Lists the filters of every port in their order, and configures Tomcat there. The main context
 * finds this class by its component scan. An Actuator on a port of its own has a separate context
 * with separate filters, which finds this class through {@code META-INF/spring}.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
final class FilterConfiguration {
  /** The name of a bean that exists if the etcd API is on. */
  private static final String ETCD_GATEWAY_FILTER = "etcdGatewayFilter";

  /** Lists the filters of a request in their order. Spring MVC runs after the last filter. */
  @Bean
  FilterRegistrationBean<ApiFilterChain> apiFilterChain(
      ApplicationContext beans, FilterSettings settings) {
    SecurityHeaders securityHeaders = beans.getBean(SecurityHeaders.class);

    boolean isManagement = WebServerApplicationContext.hasServerNamespace(beans, "management");
    List<ApiFilter> filters = new ArrayList<>();
    filters.add(headers(securityHeaders::write));
    filters.add(beans.getBean(AuditLog.class));
    filters.add(beans.getBean(ProblemWriter.class)::rejectOnError);
    LocalPagesPath localPages = beans.getBeanProvider(LocalPagesPath.class).getIfAvailable();
    filters.add(new CrossSiteFilter(settings, localPages));
    filters.add(new BodyTimeoutFilter(settings.bodyTimeout()));
    if (!isManagement && beans.containsBean(ETCD_GATEWAY_FILTER)) {
      filters.add(beans.getBean(ETCD_GATEWAY_FILTER, ApiFilter.class));
    }
    filters.add(
        new AuthenticationFilter(
            beans.getBean(AuthenticationMode.class), OpenConnections::setCaller));
    beans.getBeanProvider(NodeHeader.class).ifAvailable(node -> filters.add(headers(node::write)));
    beans.getBeanProvider(LeaderRoutingFilter.class).ifAvailable(filters::add); // it reads bodies
    filters.add(CompleteResponseValve::markCompletion);
    filters.add(DecompressedRequest::filter);
    if (!isManagement) {
      // The rate limit counts plain bytes, on the node that responds.
      filters.add(beans.getBean(RateLimitFilter.class));
      filters.add(beans.getBean(CallPipeline.class));
      filters.add(beans.getBean(DataCallRouter.class));
    }
    var chain = new ApiFilterChain(filters, beans.getBean(ByteBudget.class));
    var registration = new FilterRegistrationBean<>(chain);
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 1); // after the character encoding is set
    return registration;
  }

  private static ApiFilter headers(BiConsumer<ApiRequest, HttpServletResponse> writer) {
    return (request, response, chain) -> {
      writer.accept(request, response);
      chain.proceed(response);
    };
  }

  /** Sets the security headers on error dispatches, which bypass the other filters. */
  @Bean
  FilterRegistrationBean<Filter> errorSecurityHeaders(SecurityHeaders securityHeaders) {
    var registration =
        new FilterRegistrationBean<Filter>(
            (request, response, chain) -> {
              securityHeaders.writeStrict(
                  (HttpServletRequest) request, (HttpServletResponse) response);
              chain.doFilter(request, response);
            });
    registration.setName("errorSecurityHeaders");
    registration.setDispatcherTypes(DispatcherType.ERROR);
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
    return registration;
  }

  /** Configures the Tomcat of the context that this class is in. */
  @Bean
  TomcatConfiguration tomcatCustomizer(
      ProblemWriter problems, SecurityHeaders securityHeaders, FilterSettings settings) {
    return new TomcatConfiguration(problems, securityHeaders, settings.bodyTimeout());
  }
}
