package io.varve.embedded;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Replaces the server's remedies in the errors of the engine with those of the library. */
final class LibraryErrors {
  private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) (?=[A-Z])");

  /** Finds a command, a setting, an option or an endpoint of the server. */
  private static final Pattern SERVER_TERM = Pattern.compile("\\bvarve[ .][a-z]| --[a-z]|/v1/");

  /** Other errors keep their remedy, such as {@code varve check} for a damaged file. */
  private static final Map<ErrorCode, String> REMEDIES =
      Map.of(
          ErrorCode.KEY_TOO_LARGE, " Options.withMaxEntryBytes sets the limit.",
          ErrorCode.VALUE_TOO_LARGE, " Options.withMaxEntryBytes sets the limit.",
          ErrorCode.TRANSACTION_TOO_LARGE,
              " Only the limit of bytes can be raised: with Options.withMaxTransactionBytes, or"
                  + " with the heap from which its default follows. If the change need not be"
                  + " atomic, use Varve.load, revertInParts or revertCommitsInParts.",
          ErrorCode.TRANSACTION_EXPIRED, " Options.withTransactionTimeout sets the timeout.",
          ErrorCode.DISK_FULL,
              " To make room, delete keys, and call Varve.prune and Varve.compact.",
          ErrorCode.TAG_NOT_FOUND, " Varve.tags lists the tags.",
          ErrorCode.CHECKPOINT_NOT_FOUND, " Varve.listCheckpoints lists the checkpoints.",
          ErrorCode.PRECONDITION_FAILED, "",
          ErrorCode.REVISION_PRUNED, "",
          ErrorCode.REVISION_LOST, "");

  private LibraryErrors() {}

  /** Returns the error in the terms of the library; {@code error} itself if it needs no change. */
  static StoreException reword(StoreException error) {
    String original = Objects.requireNonNullElse(error.getMessage(), "");
    String message = reword(error.code(), original);
    if (message.equals(original)) {
      return error;
    }
    String detail = reword(error.code(), error.detail());
    var reworded =
        new StoreException(error.code(), message, detail, error.context(), error.getCause());
    reworded.setStackTrace(error.getStackTrace());
    return reworded;
  }

  private static String reword(ErrorCode code, String text) {
    String renamed =
        text.replace("varve.disk.max-store-bytes", "Options.withMaxStoreBytes")
            .replace("keys with --in-parts (inParts)", "keys with Varve.revertCommitsInParts")
            .replace("another varve.data-dir", "another directory")
            .replace("varve.data-dir", "Varve.open");
    String remedy = REMEDIES.get(code);
    if (remedy == null || (!remedy.isEmpty() && renamed.endsWith(remedy))) {
      return renamed;
    }
    String[] sentences = SENTENCE_END.split(renamed.replaceAll("; varve [a-z ]+", ""), -1);
    return Stream.concat(
            Stream.of(sentences[0]), // states the fact
            Stream.of(sentences).skip(1).filter(SERVER_TERM.asPredicate().negate()))
        .collect(Collectors.joining(" ", "", remedy));
  }
}
