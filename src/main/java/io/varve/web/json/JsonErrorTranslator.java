package io.varve.web.json;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/**
 * Translates Jackson's exceptions into errors that name the field and what it must be. The parser's
 * own messages are not used, because they quote the body, including stored values.
 */
public final class JsonErrorTranslator {
  private static final String BODY = "body";

  private JsonErrorTranslator() {}

  /**
   * Returns the error for a body that could not be read because of {@code failure}, which is null
   * for a missing body.
   */
  public static StoreException of(@Nullable Throwable failure) {
    return of(failure, false);
  }

  /** Returns the error for a line that could not be read, in a body with a value on each line. */
  public static StoreException ofLine(JacksonException failure) {
    return of(failure, true);
  }

  private static StoreException of(@Nullable Throwable failure, boolean isLine) {
    StoreException ours = findStoreException(failure);
    if (ours != null && ours.code() != ErrorCode.MALFORMED_REQUEST) {
      return ours;
    }
    if (!(failure instanceof JacksonException json)) {
      return ours != null ? ours : StoreErrors.malformed(BODY, "A JSON body is missing.");
    }
    String field = field(json.getPath());
    if (ours != null) {
      return StoreErrors.malformed(field, ours.detail());
    }
    return switch (json) {
      case UnrecognizedPropertyException _ ->
          StoreErrors.malformed(field, "This field is unknown.");
      case MismatchedInputException mismatch ->
          StoreErrors.malformed(field, "This must be " + expected(mismatch.getTargetType()) + ".");
      case InputCoercionException _ ->
          StoreErrors.malformed(field, "This must be an integer of at most 64 bits.");
      case StreamReadException syntax ->
          StoreErrors.malformed(
              field, "This is not valid JSON, or has a field twice" + at(syntax, isLine));
      default -> StoreErrors.malformed(field, "This cannot be parsed.");
    };
  }

  /** Returns the store's exception among the causes of a parse failure, or null. */
  private static @Nullable StoreException findStoreException(@Nullable Throwable failure) {
    Throwable cause = failure;
    while (cause != null && !(cause instanceof StoreException)) {
      cause = cause.getCause();
    }
    return (StoreException) cause;
  }

  /** Returns the path of a field, for instance {@code success[0].put.key}. */
  private static String field(List<JacksonException.Reference> path) {
    StringBuilder field = new StringBuilder();
    for (JacksonException.Reference step : path) {
      if (step.getPropertyName() == null) {
        field.append('[').append(step.getIndex()).append(']');
      } else {
        field.append(field.isEmpty() ? "" : ".").append(step.getPropertyName());
      }
    }
    return field.isEmpty() ? BODY : field.toString();
  }

  private static String expected(@Nullable Class<?> type) {
    if (type == null) {
      return "of another type";
    }
    if (type == boolean.class || type == Boolean.class) {
      return "true or false";
    }
    if (type == String.class) {
      return "a string";
    }
    if (type.isPrimitive() || Number.class.isAssignableFrom(type)) {
      return "an integer of at most 64 bits";
    }
    if (Collection.class.isAssignableFrom(type)) {
      return "an array";
    }
    return type == Map.class || type.isRecord() ? "an object" : "of another type";
  }

  private static String at(StreamReadException syntax, boolean isLine) {
    TokenStreamLocation at = syntax.getLocation();
    if (at == null) {
      return ".";
    }
    String column = ", column " + at.getColumnNr() + ".";
    return isLine ? column : ", line " + at.getLineNr() + column;
  }
}
