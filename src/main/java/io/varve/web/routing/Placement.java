package io.varve.web.routing;

import io.varve.web.request.DataCall;
import io.varve.web.request.ServedBy;
import io.varve.web.request.ServedBy.Forwarding;
import io.varve.web.request.ServedBy.Node;
import org.springframework.web.method.HandlerMethod;

/** Where a request runs in a cluster, as its handler has declared with {@link ServedBy}. */
public record Placement(Node node, Forwarding forwarding) {
  /**
   * The placement of a request that Spring MVC handles or refuses, unless its handler says
   * otherwise.
   */
  public static final Placement DEFAULT = new Placement(Node.LEADER, Forwarding.SEPARATE);

  static Placement of(HandlerMethod handler) {
    ServedBy own = handler.getMethodAnnotation(ServedBy.class);
    ServedBy declared = own == null ? handler.getBeanType().getAnnotation(ServedBy.class) : own;
    Forwarding forwarding = declared == null ? Forwarding.SHARED : declared.forwarding();
    if (forwarding == Forwarding.SHARED && !handler.hasMethodAnnotation(DataCall.class)) {
      forwarding = Forwarding.SEPARATE;
    }
    return new Placement(declared == null ? Node.LEADER : declared.value(), forwarding);
  }
}
