package io.varve.web.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import io.swagger.v3.oas.annotations.Parameter;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import io.varve.web.VarveServer;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/**
 * Every call that is not a read keeps its response under an idempotency key, or refuses the key.
 */
@VarveServer
final class IdempotencyKeySupportIT {
  private static final Set<RequestMethod> READS =
      Set.of(RequestMethod.GET, RequestMethod.HEAD, RequestMethod.OPTIONS, RequestMethod.TRACE);

  private final Api api;
  private final RequestMappingHandlerMapping handlers;

  IdempotencyKeySupportIT(
      @LocalServerPort int port,
      @Autowired RequestMappingHandlerMapping requestMappingHandlerMapping) {
    this.api = new Api(port);
    this.handlers = requestMappingHandlerMapping;
  }

  @Test
  void everyCall_storesItsResponseOrRefusesTheKey() {
    Set<String> kept = new TreeSet<>();
    Set<String> refused = new TreeSet<>();
    handlers
        .getHandlerMethods()
        .forEach(
            (info, method) -> {
              if (method.getBeanType().getName().startsWith("io.varve.web.")) {
                for (String call : writesOf(info)) {
                  if (AnnotatedElementUtils.findMergedRepeatableAnnotations(
                          method.getMethod(), Parameter.class)
                      .stream()
                      .anyMatch(declared -> declared.name().equals(IdempotencyKey.HEADER))) {
                    kept.add(call);
                  } else {
                    requireRefusal(call, info);
                    refused.add(call);
                  }
                }
              }
            });
    assertThat(kept)
        .containsExactly(
            "DELETE /v1/entries",
            "DELETE /v1/kv",
            "DELETE /v1/kv-b64",
            "DELETE /v1/kv-b64/**",
            "DELETE /v1/kv/**",
            "POST /v1/admin/checkpoints",
            "POST /v1/admin/holds",
            "POST /v1/batch",
            "POST /v1/pop",
            "POST /v1/queues/acknowledge",
            "POST /v1/queues/add",
            "POST /v1/queues/cancel",
            "POST /v1/queues/requeue",
            "POST /v1/revert",
            "POST /v1/transactions/{id}/commit",
            "POST /v1/txn",
            "PUT /v1/kv",
            "PUT /v1/kv-b64",
            "PUT /v1/kv-b64/**",
            "PUT /v1/kv/**");
    assertThat(refused)
        .contains(
            "POST /v1/admin/checkpoints/{id}/restore",
            "POST /v1/admin/flush",
            "POST /v1/bulk",
            "POST /v1/transactions/{id}/rollback");
  }

  private static Set<String> writesOf(RequestMappingInfo info) {
    Set<String> calls = new TreeSet<>();
    for (RequestMethod method : info.getMethodsCondition().getMethods()) {
      if (!READS.contains(method)) {
        info.getPatternValues().forEach(pattern -> calls.add(method + " " + pattern));
      }
    }
    return calls;
  }

  private void requireRefusal(String call, RequestMappingInfo info) {
    String[] parts = call.split(" ", -1);
    String path = parts[1].replaceAll("\\{\\w+}", "unknown").replace("**", "k");
    var consumed = info.getConsumesCondition().getConsumableMediaTypes();
    String type = consumed.isEmpty() ? "text/plain" : consumed.iterator().next().toString();
    Response response =
        api.send(parts[0], path, "{}", "Content-Type", type, "Idempotency-Key", "retry-1");
    assertThat(response.status()).as("%s: %s", call, response.body()).isEqualTo(400);
    assertThat(response.json().get("field").asString()).as(call).isEqualTo("Idempotency-Key");
  }

  @Test
  void checkpoint_repeatedWithItsKey_isCreatedOnce() {
    int before = api.get("/v1/admin/checkpoints").json().get("checkpoints").size();
    Response first = api.send("POST", "/v1/admin/checkpoints", "", "Idempotency-Key", "twice");
    var _ = api.put("/v1/kv/between", "the attempts");
    Response second = api.send("POST", "/v1/admin/checkpoints", "", "Idempotency-Key", "twice");

    assertThat(first.status()).as(first.body()).isEqualTo(201);
    assertThat(second.body()).isEqualTo(first.body());
    assertThat(api.get("/v1/admin/checkpoints").json().get("checkpoints")).hasSize(before + 1);
  }

  @Test
  void actuator_refusesAnIdempotencyKeyOnAPost() {
    Response response = api.send("POST", "/actuator/info", "{}", "Idempotency-Key", "k");
    assertThat(response.status()).as(response.body()).isEqualTo(400);
    assertThat(api.send("GET", "/actuator/info", "", "Idempotency-Key", "k").status())
        .isEqualTo(200);
  }
}
