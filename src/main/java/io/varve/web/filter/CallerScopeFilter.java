package io.varve.web.filter;

import io.varve.evm.Chain;
import io.varve.web.http.HttpMethods;
import io.varve.web.limits.CallerScope;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Runs a call in the {@link CallerScope} of its caller. A read then ends at its next step once the
 * caller has lost a right. A write continues, because its commit may have begun.
 */
final class CallerScopeFilter implements ApiFilter {
  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    Caller caller = request.callerOrNull();
    String id = caller == null ? "" : caller.principal().id();
    CallerScope scope =
        caller != null && HttpMethods.isRead(request)
            ? new CallerScope(id, caller::requireKeptRights)
            : CallerScope.of(id);
    chain.proceedWith(scope.binding(), response);
  }
}
