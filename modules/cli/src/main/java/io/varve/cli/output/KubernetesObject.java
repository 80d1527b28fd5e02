package io.varve.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value that kube-apiserver has stored in Protocol Buffers, read without the schemas of
 * Kubernetes. The envelope is that of "Kubernetes API Concepts", section "Protobuf encoding"; the
 * first field of every object is its metadata.
 *
 * @param title the kind, the namespace and the name
 * @param texts the strings in the object outside of its metadata, in their order
 */
record KubernetesObject(String title, List<String> texts) {
  private static final byte[] MAGIC = {'k', '8', 's', 0};
  private static final Pattern TEXT =
      Pattern.compile("[^\\p{Cc}\\uFFFD][^\\p{Cc}\\uFFFD]*+(?:[\\t\\r\\n][^\\p{Cc}\\uFFFD]*+)*+");
  private static final Pattern ENCRYPTED = Pattern.compile("k8s:enc:(\\w+:v\\d+:[ -9;-~]+):");
  private static final int MAX_ENCRYPTION_BYTES = 256;
  private static final int MAX_DEPTH = 16;
  private static final int SHOWN_TEXTS = 8;
  private static final int SHOWN_CHARACTERS = 60;

  /** Parses a value. Returns null if the value is not a Kubernetes object in Protocol Buffers. */
  static @Nullable KubernetesObject of(byte[] value) {
    Matcher encrypted =
        ENCRYPTED.matcher(
            new String(
                value,
                0,
                Math.min(value.length, MAX_ENCRYPTION_BYTES),
                StandardCharsets.ISO_8859_1));
    if (encrypted.lookingAt()) {
      return new KubernetesObject("Encrypted with " + encrypted.group(1), List.of());
    }
    if (value.length < MAGIC.length
        || !Arrays.equals(value, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return null;
    }
    Message envelope =
        Message.parse(ByteString.copyFrom(value, MAGIC.length, value.length - MAGIC.length));
    Message object = envelope.child(2);
    Message metadata = object.child(1);
    String kind = envelope.child(1).text(2);
    String name = metadata.text(1);
    String namespace = metadata.text(3);
    List<String> texts = object.without(1).texts(0).toList();
    String title = kind + ' ' + (namespace.isEmpty() ? "" : namespace + '/') + name;
    return kind.isEmpty()
        ? null
        : new KubernetesObject(
            KeyEscaping.show(title.strip()), kind.equals("Secret") ? List.of() : texts);
  }

  /** Returns the title, and the first strings that {@code other} does not have. */
  String contrastedWith(KubernetesObject other) {
    Set<String> common = Set.copyOf(other.texts);
    List<String> own = texts.stream().filter(text -> !common.contains(text)).distinct().toList();
    String listed =
        own.stream()
            .limit(SHOWN_TEXTS)
            .map(
                text ->
                    text.length() > SHOWN_CHARACTERS
                        ? text.substring(0, SHOWN_CHARACTERS) + "..."
                        : text)
            .map(KeyEscaping::show)
            .collect(Collectors.joining(", "));
    return own.isEmpty()
        ? title
        : title + '\t' + listed + (own.size() > SHOWN_TEXTS ? ", ..." : "");
  }

  /** A message without a schema. Only its strings, bytes and nested messages are read. */
  private record Message(UnknownFieldSet fields) {
    /** Parses a message. The result has no fields if the bytes are not a message. */
    static Message parse(ByteString bytes) {
      try {
        return new Message(UnknownFieldSet.parseFrom(bytes));
      } catch (InvalidProtocolBufferException _) {
        return new Message(UnknownFieldSet.getDefaultInstance());
      }
    }

    Message child(int number) {
      return parse(first(number));
    }

    String text(int number) {
      return first(number).toStringUtf8();
    }

    Message without(int number) {
      return new Message(fields.toBuilder().clearField(number).build());
    }

    Stream<String> texts(int depth) {
      return fields.asMap().values().stream()
          .flatMap(field -> field.getLengthDelimitedList().stream())
          .flatMap(content -> textsOf(content, depth));
    }

    /**
     * Returns the strings in a field. Because there is no schema, a field counts as a string if it
     * contains only text characters, and otherwise as a nested message.
     */
    private static Stream<String> textsOf(ByteString content, int depth) {
      String text = content.toStringUtf8();
      if (TEXT.matcher(text).matches()) {
        return Stream.of(text);
      }
      return depth == MAX_DEPTH ? Stream.empty() : parse(content).texts(depth + 1);
    }

    private ByteString first(int number) {
      List<ByteString> all = fields.getField(number).getLengthDelimitedList();
      return all.isEmpty() ? ByteString.EMPTY : all.getFirst();
    }
  }
}
