package io.varve.model;

import java.util.Map;

/** Creates the errors of ranges that are mirrored from another store. */
public final class MirrorErrors {
  private MirrorErrors() {}

  public static StoreException mirrored(MirroredRange range) {
    return error(
        ErrorCode.RANGE_IS_MIRRORED,
        ("Keys that begin with %s are mirrored from another store by the follower %s. Write them"
                + " there.")
            .formatted(range.prefix(), range.follower()),
        range.follower());
  }

  public static StoreException overlapping(MirroredRange range, MirroredRange other) {
    return error(
        ErrorCode.RANGE_IS_MIRRORED,
        ("The range of the follower %s overlaps with that of %s. Choose another `into`, or detach"
                + " that follower.")
            .formatted(range.follower(), other.follower()),
        other.follower());
  }

  public static StoreException elsewhere(MirroredRange range) {
    return error(
        ErrorCode.RANGE_IS_MIRRORED,
        ("The follower %s already mirrors the keys that begin with %s. Set `into` to that prefix"
                + " again, or detach the follower first.")
            .formatted(range.follower(), range.prefix()),
        range.follower());
  }

  public static StoreException notEmpty(MirroredRange range) {
    return error(
        ErrorCode.RANGE_IS_MIRRORED,
        ("There are keys that begin with %s, which the follower %s would delete. Set `overwrite` to"
                + " true to allow that, or choose another `into`.")
            .formatted(range.prefix(), range.follower()),
        range.follower());
  }

  public static StoreException detached(MirroredRange range) {
    return error(
        ErrorCode.RANGE_IS_MIRRORED,
        ("The mirror %s was detached, and would replace the keys that begin with %s. Remove it from"
                + " the settings, or call resync to let it replace them.")
            .formatted(range.follower(), range.prefix()),
        range.follower());
  }

  public static StoreException sourceReplaced(String follower) {
    return error(
        ErrorCode.REVISION_LOST,
        ("The source of the mirror %s was restored or replaced, and may lack keys that are here."
                + " Call resync to make the range equal to the source, or detach to keep the keys.")
            .formatted(follower),
        follower);
  }

  public static StoreException circle() {
    return StoreErrors.of(
        ErrorCode.RANGE_IS_MIRRORED,
        "The source follows this range of this store, directly or through other stores. Choose"
            + " ranges that do not form a circle.");
  }

  public static StoreException overtaken(String follower) {
    return error(
        ErrorCode.REVISION_PRUNED,
        "The source trimmed its log before the follower "
            + follower
            + " had copied the range. Let the source keep more of its log (varve.log.keep-age,"
            + " varve.log.keep-bytes), then resume the follower.",
        follower);
  }

  public static StoreException notWhole(MirroredRange range) {
    return error(
        ErrorCode.RANGE_NOT_WHOLE,
        "The follower %s is still copying the range. Try again later, or read without `whole`."
            .formatted(range.follower()),
        range.follower());
  }

  public static StoreException superseded(String follower) {
    return error(
        ErrorCode.TRANSACTION_CONFLICT,
        "The follower " + follower + " has a new position. Continue from there.",
        follower);
  }

  public static StoreException notReady(MirroredRange range) {
    return error(
        ErrorCode.RANGE_NOT_WHOLE,
        "The source is still copying the range from its own source, with its follower "
            + range.follower()
            + ". If this never ends, the ranges form a circle.",
        range.follower());
  }

  public static StoreException notWholeThen(MirroredRange range, Revision since) {
    return StoreErrors.error(
        ErrorCode.REVISION_PRUNED,
        ("The range of the follower %s is complete from revision %s on. Read that revision or a"
                + " newer one, or read without `whole`.")
            .formatted(range.follower(), since),
        Map.of("follower", range.follower(), "oldestRevision", since.value()));
  }

  private static StoreException error(ErrorCode code, String detail, String follower) {
    return StoreErrors.error(code, detail, Map.of("follower", follower));
  }
}
