package io.varve.web.filter;

import io.varve.model.AccessErrors;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.security.AuthenticationMode;
import io.varve.web.auth.AuditLog;
import io.varve.web.auth.AuthenticationFilter;
import io.varve.web.auth.BearerTokenParser;
import io.varve.web.compression.DecompressionFilter;
import io.varve.web.forward.LeaderRoutingFilter;
import io.varve.web.http.SecurityHeaders;
import io.varve.web.limits.ByteBudget;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.tomcat.CompleteResponseValve;
import io.varve.web.tomcat.TomcatConfiguration;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.security.authentication.AuthenticationManager;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.oauth2.server.resource.web.authentication.BearerTokenAuthenticationConverter;
import org.springframework.security.oauth2.server.resource.web.authentication.BearerTokenAuthenticationFilter;
import org.springframework.security.web.DefaultSecurityFilterChain;
import org.springframework.security.web.FilterChainProxy;
import org.springframework.security.web.header.HeaderWriterFilter;
import org.springframework.security.web.util.matcher.AnyRequestMatcher;

/**
 * Registers the security filters before all others on every port, and configures Tomcat there. The
 * main context finds this class by its component scan. An Actuator on a port of its own has a
 * separate context with separate filters, which finds this class through {@code META-INF/spring}.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
final class FilterConfiguration {
  @Bean
  FilterRegistrationBean<FilterChainProxy> securityFilterChain(
      AuthenticationMode authentication,
      AuditLog audit,
      ProblemWriter problems,
      SecurityHeaders securityHeaders,
      FilterSettings settings,
      ByteBudget budget,
      RateLimitFilter throttle,
      ObjectProvider<LeaderRoutingFilter> leader) {
    List<Filter> filters = new ArrayList<>();
    filters.add(securityHeadersFilter(securityHeaders));
    filters.add(audit::doFilter);
    CorsPolicy cors = new CorsPolicy(settings.allowedOrigins());
    filters.add(new CrossSiteFilter(settings.loopbackOnly(), cors, problems));
    AuthenticationManager manager = authentication.manager();
    if (manager != null) {
      filters.add(bearerTokenFilter(manager, problems));
    }
    filters.add(new AuthenticationFilter(authentication, problems::reject));
    filters.add(budget::doFilter);
    filters.add(new BodyTimeoutFilter(settings.bodyTimeout()));
    leader.ifAvailable(filters::add); // it reads bodies
    filters.add(CompleteResponseValve::markCompletion);
    filters.add(new DecompressionFilter());
    if (throttle.isEnabled()) {
      filters.add(throttle::doFilter); // last: it counts plain bytes, on the node that responds
    }
    var proxy =
        new FilterChainProxy(new DefaultSecurityFilterChain(AnyRequestMatcher.INSTANCE, filters));
    proxy.setFirewall(new NoOpHttpFirewall());
    var registration = new FilterRegistrationBean<>(proxy);
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
    return registration;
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

  /** Writes the security headers before the rest of the chain, which may override them. */
  private static Filter securityHeadersFilter(SecurityHeaders securityHeaders) {
    var filter = new HeaderWriterFilter(List.of(securityHeaders));
    filter.setShouldWriteHeadersEagerly(true);
    return filter;
  }

  /**
   * Lets requests without a token through to {@link AuthenticationFilter}, which knows the public
   * paths.
   */
  private static Filter bearerTokenFilter(AuthenticationManager manager, ProblemWriter problems) {
    var converter = new BearerTokenAuthenticationConverter();
    converter.setBearerTokenResolver(new BearerTokenParser());
    converter.setAuthenticationDetailsSource(_ -> ""); // unused
    var filter = new BearerTokenAuthenticationFilter(manager, converter);
    filter.setAuthenticationFailureHandler(
        (request, response, failure) -> {
          StoreException problem =
              failure instanceof AuthenticationServiceException
                  ? StoreErrors.unavailable(
                      "The issuer of the token is unreachable, so the token cannot be verified."
                          + " Try again later.")
                  : AccessErrors.unauthenticated();
          problems.reject(request, response, problem);
        });
    return filter;
  }
}
