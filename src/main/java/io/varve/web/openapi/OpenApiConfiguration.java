package io.varve.web.openapi;

import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.info.Info;
import io.swagger.v3.oas.models.info.License;
import io.swagger.v3.oas.models.security.SecurityRequirement;
import io.swagger.v3.oas.models.security.SecurityScheme;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures springdoc, which generates the document when it is first requested. */
@Configuration(proxyBeanMethods = false)
final class OpenApiConfiguration {
  private static final String TOKEN = "token";
  private static final String DESCRIPTION =
      """
      A transactional, multi-version key-value store.

      Keys and values are bytes. In JSON, a byte string is either a string, which stands for its \
      UTF-8 bytes, or `{"base64": "…"}`. Requests may use both forms; responses contain the string \
      wherever the bytes are valid UTF-8. Every commit creates a revision, a number that only \
      rises. Past states can be read by revision or by time as long as they are retained.

      Every response has the headers `Varve-Store-Id`, `Varve-Revision` and \
      `Varve-Durable-Revision`. Every error is a problem as in RFC 9457 with a stable `code`; \
      `retryable` says whether the same request may succeed later. Errors never contain values. An \
      unknown path gets 404 `NOT_FOUND`, and an unknown method 405 `METHOD_NOT_ALLOWED`. \
      `GET /v1/limits` lists all limits.

      With `varve.security.mode=token` or `jwt`, every request needs a valid bearer token; \
      otherwise the response is 401 `UNAUTHENTICATED`. If the caller has no grant for a part of a \
      request, the response is 403 `FORBIDDEN`, and nothing was done.
      """;

  @Bean
  OpenAPI openApi() {
    return new OpenAPI()
        .info(
            new Info()
                .title("Varve")
                // The version of this interface; GET /v1/status reports the version of Varve.
                .version("1.0")
                .description(DESCRIPTION.strip())
                .license(new License().name("Apache-2.0").identifier("Apache-2.0")))
        .components(
            new Components()
                .addSecuritySchemes(
                    TOKEN,
                    new SecurityScheme()
                        .type(SecurityScheme.Type.HTTP)
                        .scheme("bearer")
                        .description(
                            "A token whose SHA-256 hash is in the server's settings, or a JWT. A"
                                + " caller with a known client certificate needs no token.")))
        // The second requirement means that a server may require no token.
        .security(List.of(new SecurityRequirement().addList(TOKEN), new SecurityRequirement()));
  }
}
