package io.varve.etcd.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Parses, rewrites and prints protocol buffers. */
final class Messages {
  private static final int MAX_PRINTED_BYTES = 100;

  private Messages() {}

  /** Returns one byte for each character. */
  static ByteString bytes(String text) {
    return ByteString.copyFrom(text, ISO_8859_1);
  }

  /** Parses the text format into a message of the type of {@code prototype}. */
  @SuppressWarnings("unchecked") // a builder builds its own type
  static <M extends Message> M parse(M prototype, String text) {
    try {
      Message.Builder builder = prototype.newBuilderForType();
      TextFormat.merge(text, builder);
      return (M) builder.build();
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  /** Prints one line. A long key or value is replaced with its length and its hash. */
  static String print(Message message) {
    Message shortened =
        rewrite(
            message,
            (_, value) ->
                value instanceof ByteString bytes && bytes.size() > MAX_PRINTED_BYTES
                    ? bytes(bytes.size() + " bytes #" + bytes.hashCode())
                    : value);
    return TextFormat.printer().emittingSingleLine(true).printToString(shortened).strip();
  }

  /** Applies {@code change} to a message and to all messages in it. It must keep their types. */
  @SuppressWarnings("unchecked") // as demanded
  static <M extends Message> M rewriteAll(M message, UnaryOperator<Message> change) {
    return (M)
        change.apply(
            rewrite(
                message,
                (_, value) -> value instanceof Message inner ? change.apply(inner) : value));
  }

  /** Applies {@code change} to each value that is set, at any depth, and to inner ones first. */
  @SuppressWarnings("unchecked") // a builder builds its own type
  static <M extends Message> M rewrite(
      M message, BiFunction<FieldDescriptor, Object, Object> change) {
    Message.Builder builder = message.toBuilder();
    message
        .getAllFields()
        .forEach((field, value) -> builder.setField(field, rewrite(field, value, change)));
    return (M) builder.build();
  }

  private static Object rewrite(
      FieldDescriptor field, Object value, BiFunction<FieldDescriptor, Object, Object> change) {
    return switch (value) {
      case List<?> list -> list.stream().map(each -> rewrite(field, each, change)).toList();
      case Message inner -> change.apply(field, rewrite(inner, change));
      default -> change.apply(field, value);
    };
  }
}
