package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.mirror.MirrorRegistry;
import io.varve.mirror.MirrorState;
import io.varve.mirror.MirrorStatus;
import io.varve.model.MirrorPosition;
import io.varve.model.api.ErrorCode;
import io.varve.web.auth.Requires;
import io.varve.web.http.GetJson;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Lists and controls mirrors: copies of ranges of other stores. */
@RestController
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
record MirrorsController(MirrorRegistry mirrors) {
  static final String PATH = "/v1/admin/mirrors";

  @Operation(summary = "List the mirrors")
  @ApiResult(
      "Lists the running mirrors first, followed by the mirrors that still own a range but are no"
          + " longer in the settings.")
  @Requires(Requires.Permission.OPERATE)
  @GetJson(PATH)
  AllMirrors listMirrors() {
    return new AllMirrors(mirrors.status().stream().map(MirrorJson::of).toList());
  }

  @Operation(
      summary = "Pause a mirror",
      description = "The mirror pauses until it is resumed or the service restarts.")
  @MirrorName
  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH + "/{name}/pause")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void pauseMirror(@PathVariable String name) {
    mirrors.find(name).pause();
  }

  @Operation(
      summary = "Resume a mirror",
      description =
          "Resumes a paused mirror, including a mirror that was paused by a restore"
              + " of this store. Also resumes a blocked mirror once the cause is fixed.")
  @MirrorName
  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH + "/{name}/resume")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void resumeMirror(@PathVariable String name) {
    mirrors.find(name).resume();
  }

  @Operation(
      summary = "Compare the range of a mirror with its source",
      description =
          "Writes the differences to this store, and then continues to follow the"
              + " source. Use this call to accept a source that was restored or replaced."
              + " Keys that the source does not have are deleted.")
  @MirrorName
  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH + "/{name}/resync")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void resyncMirror(@PathVariable String name) {
    mirrors.find(name).resync();
  }

  @Operation(
      summary = "Detach a mirror from its range",
      description =
          "The keys stay and can be written again, and the position of the mirror is deleted."
              + " Remove the mirror from the settings; otherwise it starts from the beginning at"
              + " the next start of the service.")
  @MirrorName
  @PostMapping(path = PATH + "/{name}/detach")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void detachMirror(@PathVariable String name) {
    mirrors.detach(name);
  }

  @Schema(name = "Mirrors", description = "The mirrors of this store.")
  record AllMirrors(@Doc("The mirrors, in the order of their names.") List<MirrorJson> mirrors) {}

  @Schema(
      name = "Mirror",
      description =
          "A mirror: it keeps a range of this store equal to a range of another store, its"
              + " source.")
  record MirrorJson(
      @Doc("The name of the mirror, as in the settings.") @Doc.Example("settings") String name,
      @Doc("The address of the source; omitted if the settings do not contain it.")
          @Doc.Example("https://varve-a:8080")
          @Nullable String url,
      @Doc("The prefix of the keys in the source.") @Doc.Example("settings/") Bytes prefix,
      @Doc("The prefix of the keys in this store.") @Doc.Example("settings/") Bytes into,
      @Doc("The state of the mirror.") @Doc.Example("FOLLOWING") MirrorState state,
      @Doc(
              "The reason why the mirror is not following its source; omitted while the mirror is"
                  + " following.")
          @Doc.Example("The mirror was paused by an operator.")
          @Nullable String reason,
      @Doc("The id of the source's store; omitted before the first copy.") @Nullable String storeId,
      @Doc("The newest revision of the source that is applied here.") @Nullable Long revision,
      @Doc(
              "How long the newest commit took to arrive from the source. If the range is not up to"
                  + " date, the time since it was last up to date. Omitted for a disabled mirror.")
          @Doc.Example("PT0.012S")
          @Nullable Duration lag,
      @Doc("The number of commits applied since the start.") @Doc.Example("1024") long commits,
      @Doc("The number of keys that these commits changed.") @Doc.Example("1600") long changes,
      @Doc("How many times the range was compared with the source since the server started.")
          @Doc.Example("1")
          long copies) {
    static MirrorJson of(MirrorStatus status) {
      MirrorPosition position = status.position();
      return new MirrorJson(
          status.settings().name(),
          status.settings().source(),
          Bytes.of(status.settings().prefix()),
          Bytes.of(status.settings().into()),
          status.state(),
          status.reason().isEmpty() ? null : status.reason(),
          position == null ? null : position.storeId().text(),
          position == null ? null : position.revision(),
          status.lagMs() == null ? null : Duration.ofMillis(status.lagMs()),
          status.commits(),
          status.changes(),
          status.copies());
    }
  }

  /** Documents a call about one mirror. */
  @Parameter(
      name = "name",
      in = ParameterIn.PATH,
      description = "The name of the mirror.",
      example = "settings")
  @ApiResult("The call took effect.")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @java.lang.annotation.Target(java.lang.annotation.ElementType.METHOD)
  @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
  private @interface MirrorName {}
}
