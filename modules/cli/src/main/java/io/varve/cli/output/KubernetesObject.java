package io.varve.cli.output;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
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
  private static final int MAX_DEPTH = 16;
  private static final int SHOWN_TEXTS = 8;
  private static final int SHOWN_CHARACTERS = 60;

  /** A field that has a length: a string, bytes or a message. */
  private record Field(int number, ByteBuffer content) {
    String text() {
      return StandardCharsets.UTF_8.decode(content.duplicate()).toString();
    }
  }

  /** Parses a value. Returns null if the value is not a Kubernetes object in Protocol Buffers. */
  static @Nullable KubernetesObject of(byte[] value) {
    if (value.length < MAGIC.length
        || !Arrays.equals(value, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return null;
    }
    List<Field> envelope =
        fieldsOf(ByteBuffer.wrap(value, MAGIC.length, value.length - MAGIC.length));
    List<Field> object = child(envelope, 2);
    String kind = text(child(envelope, 1), 2);
    String name = text(child(object, 1), 1);
    String namespace = text(child(object, 1), 3);
    List<String> texts =
        object.stream()
            .filter(field -> field.number != 1)
            .flatMap(field -> textsOf(field, 0))
            .toList();
    String title = kind + ' ' + (namespace.isEmpty() ? "" : namespace + '/') + name;
    return kind.isEmpty()
        ? null
        : new KubernetesObject(shown(title.strip()), kind.equals("Secret") ? List.of() : texts);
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
            .map(KubernetesObject::shown)
            .collect(Collectors.joining(", "));
    return own.isEmpty()
        ? title
        : title + '\t' + listed + (own.size() > SHOWN_TEXTS ? ", ..." : "");
  }

  private static String shown(String text) {
    return KeyEscaping.show(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the strings in a field. Because there is no schema, a field counts as a string if it
   * contains only text characters, and otherwise as a nested message.
   */
  private static Stream<String> textsOf(Field field, int depth) {
    if (TEXT.matcher(field.text()).matches()) {
      return Stream.of(field.text());
    }
    return depth == MAX_DEPTH
        ? Stream.empty()
        : fieldsOf(field.content).stream().flatMap(inner -> textsOf(inner, depth + 1));
  }

  private static List<Field> child(List<Field> fields, int number) {
    return fields.stream()
        .filter(field -> field.number == number)
        .findFirst()
        .map(field -> fieldsOf(field.content))
        .orElse(List.of());
  }

  private static String text(List<Field> fields, int number) {
    return fields.stream()
        .filter(field -> field.number == number)
        .findFirst()
        .map(Field::text)
        .orElse("");
  }

  /**
   * Parses the fields of a message. Returns an empty list if the bytes are not a message.
   * Kubernetes uses only the varint and length-delimited wire types.
   */
  private static List<Field> fieldsOf(ByteBuffer message) {
    ByteBuffer rest = message.duplicate();
    List<Field> fields = new ArrayList<>();
    while (rest.hasRemaining()) {
      long tag = readVarint(rest);
      long lengthOrNumber = readVarint(rest);
      if ((tag & 7) == 2 && lengthOrNumber >= 0 && lengthOrNumber <= rest.remaining()) {
        fields.add(new Field((int) (tag >>> 3), rest.slice(rest.position(), (int) lengthOrNumber)));
        rest.position(rest.position() + (int) lengthOrNumber);
      } else if ((tag & 7) != 0) {
        return List.of();
      }
    }
    return fields;
  }

  /** Reads a varint. Returns -1 if the bytes end before the varint does. */
  private static long readVarint(ByteBuffer rest) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && rest.hasRemaining(); shift += 7) {
      byte next = rest.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    return -1;
  }
}
