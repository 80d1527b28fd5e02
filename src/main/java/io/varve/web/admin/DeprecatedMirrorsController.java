package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Hidden;
import io.varve.web.auth.Requires;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Serves the calls of {@link MirrorsController} under their path of 0.2.0, for one release. */
@Hidden
@RestController
@Requires(Requires.Permission.ADMINISTER)
final class DeprecatedMirrorsController {
  private static final Logger log = LoggerFactory.getLogger(DeprecatedMirrorsController.class);
  private static final String PATH = "/v1/admin/sync";

  /** The day of the deprecation, 2026-12-27, in the form of RFC 9745. */
  private static final String DEPRECATED_SINCE = "@1798329600";

  private final MirrorsController current;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  DeprecatedMirrorsController(MirrorsController current) {
    this.current = current;
  }

  /** The list of mirrors, with the field name of 0.2.0. */
  record Followers(List<MirrorsController.MirrorJson> followers) {}

  @Requires(Requires.Permission.OPERATE)
  @GetMapping(path = PATH, produces = MediaType.APPLICATION_JSON_VALUE)
  Followers list(HttpServletResponse response) {
    markDeprecated(response);
    return new Followers(current.listMirrors().mirrors());
  }

  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH + "/{name}/pause")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void pause(@PathVariable String name, HttpServletResponse response) {
    markDeprecated(response);
    current.pauseMirror(name);
  }

  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH + "/{name}/resume")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void resume(@PathVariable String name, HttpServletResponse response) {
    markDeprecated(response);
    current.resumeMirror(name);
  }

  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH + "/{name}/resync")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void resync(@PathVariable String name, HttpServletResponse response) {
    markDeprecated(response);
    current.resyncMirror(name);
  }

  @PostMapping(path = PATH + "/{name}/detach")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void detach(@PathVariable String name, HttpServletResponse response) {
    markDeprecated(response);
    current.detachMirror(name);
  }

  private void markDeprecated(HttpServletResponse response) {
    response.setHeader("Deprecation", DEPRECATED_SINCE);
    if (hasWarned.compareAndSet(false, true)) {
      log.warn(
          "A client called {}, which is deprecated and will be removed in the next release. Use"
              + " {}.",
          PATH,
          MirrorsController.PATH);
    }
  }
}
