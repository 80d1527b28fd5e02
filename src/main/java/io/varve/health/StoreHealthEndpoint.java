package io.varve.health;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.ApiVersion;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointWebExtension;
import org.springframework.boot.health.contributor.HealthContributors;
import org.springframework.boot.health.registry.HealthContributorRegistry;

/**
 * The health endpoint, changed to respond with 404 to a path below an unknown component.
 *
 * <p>Spring Boot 4.1.2 responds to {@code /actuator/health/none/below} with 500: it looks for
 * {@code below} in a component that it has not found. All else is Spring Boot's behavior.
 */
public final class StoreHealthEndpoint extends HealthEndpointWebExtension {
  private final HealthContributorRegistry registry;
  private final HealthEndpointGroups groups;

  /** Creates the endpoint. A component that is slower than the threshold is logged. */
  public StoreHealthEndpoint(
      HealthContributorRegistry registry, HealthEndpointGroups groups, Duration slowThreshold) {
    super(registry, null, groups, slowThreshold);
    this.registry = registry;
    this.groups = groups;
  }

  @Override
  public WebEndpointResponse<HealthDescriptor> health(
      ApiVersion apiVersion,
      @Nullable WebServerNamespace serverNamespace,
      SecurityContext securityContext,
      boolean showAll,
      String... path) {
    if (!hasParent(path)) {
      return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
    }
    return super.health(apiVersion, serverNamespace, securityContext, showAll, path);
  }

  /** Whether every element of the path but the last exists. */
  private boolean hasParent(String... path) {
    @Nullable Object parent = registry;
    int first = path.length > 0 && groups.get(path[0]) != null ? 1 : 0;
    for (int i = first; i < path.length - 1; i++) {
      parent =
          parent instanceof HealthContributors contributors
              ? contributors.getContributor(path[i])
              : null;
    }
    return parent != null;
  }
}
