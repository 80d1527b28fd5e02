package io.varve.config;

import io.varve.cluster.ClusterNode;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.application.ReadinessStateHealthIndicator;

/**
 * Reports a node as ready while {@link ClusterNode#isReady} says so. The state is evaluated at each
 * probe, because a rolling upgrade continues with the next node as soon as this node is ready.
 */
final class ClusterReadinessIndicator extends ReadinessStateHealthIndicator {
  private final ClusterNode member;

  ClusterReadinessIndicator(ApplicationAvailability availability, ClusterNode member) {
    super(availability);
    this.member = member;
  }

  @Override
  protected AvailabilityState getState(ApplicationAvailability availability) {
    return member.isReady() ? super.getState(availability) : ReadinessState.REFUSING_TRAFFIC;
  }
}
