package io.varve.web.routing;

import io.varve.client.internal.frames.Opcode;
import io.varve.web.http.RawRequestPath;
import io.varve.web.input.JsonBodyReader;
import io.varve.web.json.JsonResponder;
import io.varve.web.problem.ProblemAdvice;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.DataCall;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.http.server.PathContainer;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.condition.RequestMethodsRequestCondition;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/**
 * Serves every {@link DataCall}, which it finds by a lookup of method and path. All other requests
 * go on to Spring MVC, including requests that must be refused for their method or media types. The
 * routes are Spring MVC's own mappings, so both agree with the OpenAPI document. See
 * docs/internals/service.md.
 */
@Component
public final class DataCallRouter implements ApiFilter, SmartInitializingSingleton {
  private final ObjectProvider<RequestMappingHandlerMapping> mappings;
  private final JsonBodyReader bodies;
  private final JsonResponder responses;
  private final ProblemAdvice problems;

  /** The routes by HTTP method. Filled before the server accepts connections. */
  private final Map<String, PathTrie<DataRoute>> routes = new HashMap<>();

  /** The operations by the opcodes of their frames. */
  private final Map<Opcode, DataRoute> operations = new EnumMap<>(Opcode.class);

  /** The handlers of Spring MVC that declare a placement. */
  private final List<Placed> placed = new ArrayList<>();

  private record Placed(
      RequestMethodsRequestCondition methods, PathPattern path, Placement placement) {}

  DataCallRouter(
      @Qualifier("requestMappingHandlerMapping")
          ObjectProvider<RequestMappingHandlerMapping> mappings,
      JsonBodyReader bodies,
      JsonResponder responses,
      ProblemAdvice problems) {
    this.responses = responses;
    this.mappings = mappings;
    this.bodies = bodies;
    this.problems = problems;
  }

  /** Reads the mappings, which do not exist yet when the server creates its filters. */
  @Override
  public void afterSingletonsInstantiated() {
    mappings.getObject().getHandlerMethods().forEach(this::add);
  }

  private void add(RequestMappingInfo mapping, HandlerMethod handler) {
    RequestMethodsRequestCondition methods = mapping.getMethodsCondition();
    Placement placement = Placement.of(handler);
    boolean takesCall = List.of(handler.getMethod().getParameterTypes()).contains(ApiCall.class);
    for (String pattern : mapping.getPatternValues()) {
      for (Opcode opcode : Opcode.values()) {
        if (takesCall
            && pattern.equals(opcode.route())
            && methods.getMethods().contains(RequestMethod.valueOf(opcode.method()))) {
          operations.put(opcode, new DataRoute(pattern, mapping, handler, bodies, responses));
        }
      }
      if (handler.hasMethodAnnotation(DataCall.class)) {
        var route = new DataRoute(pattern, mapping, handler, bodies, responses);
        for (RequestMethod method : methods.getMethods()) {
          routes.computeIfAbsent(method.name(), _ -> new PathTrie<>()).put(pattern, route);
        }
      } else if (!placement.equals(Placement.DEFAULT)) {
        placed.add(
            new Placed(methods, PathPatternParser.defaultInstance.parse(pattern), placement));
      }
    }
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    DataRoute route = routeOf(request);
    if (route == null) {
      chain.proceed(response);
      return;
    }
    try {
      route.serve(request.call());
    } catch (Exception e) {
      problems.handle(e, request, response);
    }
  }

  private @Nullable DataRoute routeOf(ApiRequest request) {
    DataRoute route = routeOf(request.call());
    return route != null && route.matchesMediaTypes(request) ? route : null;
  }

  /** Returns the data call with the method and the path of {@code call}, or null. */
  public @Nullable DataRoute routeOf(ApiCall call) {
    PathTrie<DataRoute> paths = routes.get(call.method());
    return paths == null ? null : paths.get(call.path());
  }

  public DataRoute routeOf(Opcode opcode) {
    return Objects.requireNonNull(operations.get(opcode));
  }

  /** Returns where any request of the API runs in a cluster. */
  public Placement placementOf(ApiRequest request) {
    DataRoute route = routeOf(request);
    if (route != null) {
      return route.placement();
    }
    PathContainer path = PathContainer.parsePath(RawRequestPath.of(request));
    return placed.stream()
        .filter(
            each -> each.path.matches(path) && each.methods.getMatchingCondition(request) != null)
        .map(Placed::placement)
        .findFirst()
        .orElse(Placement.DEFAULT);
  }
}
