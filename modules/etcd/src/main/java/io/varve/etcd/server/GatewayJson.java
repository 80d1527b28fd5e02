package io.varve.etcd.server;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.varve.etcd.model.EtcdException;
import java.util.Base64;

/**
 * Parses a request of the JSON gateway. It accepts every request that the gateway of etcd 3.4.16 or
 * 3.5.16 accepts, except an unknown enum name. Debian's 3.5.16 treats an unknown name as the enum's
 * first name, so a misspelled compare would count as true.
 */
final class GatewayJson {
  private static final JsonFormat.Parser PARSER = JsonFormat.parser();

  /** The maximum nesting depth that {@link #PARSER} accepts. */
  private static final int MAX_DEPTH = 100;

  private GatewayJson() {}

  /**
   * Returns {@code request} with the fields of {@code json}.
   *
   * @throws EtcdException for an unknown name of an enum
   * @throws InvalidProtocolBufferException or {@link JsonParseException} for any other mismatch
   */
  static Message parse(JsonElement json, Message.Builder request)
      throws InvalidProtocolBufferException {
    PARSER.merge(message(json, request.getDescriptorForType(), 0).toString(), request);
    return request.build();
  }

  /** Returns the canonical form of a message, without its unknown fields. */
  private static JsonObject message(JsonElement json, Descriptor type, int depth) {
    var canonical = new JsonObject();
    if (json.isJsonNull()) {
      return canonical;
    }
    require(json.isJsonObject() && depth < MAX_DEPTH);
    for (FieldDescriptor field : type.getFields()) {
      JsonElement value = json.getAsJsonObject().get(field.getJsonName());
      value = value == null ? json.getAsJsonObject().get(field.getName()) : value;
      if (value != null && !value.isJsonNull()) {
        if (field.getContainingOneof() != null) { // the last of several alternatives counts
          field.getContainingOneof().getFields().forEach(each -> canonical.remove(each.getName()));
        }
        canonical.add(
            field.getName(),
            field.isRepeated() ? list(value, field, depth) : single(value, field, depth));
      }
    }
    return canonical;
  }

  private static JsonArray list(JsonElement json, FieldDescriptor field, int depth) {
    require(json.isJsonArray());
    var canonical = new JsonArray();
    json.getAsJsonArray().forEach(element -> canonical.add(single(element, field, depth)));
    return canonical;
  }

  private static JsonElement single(JsonElement json, FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> message(json, field.getMessageType(), depth + 1);
      case ENUM -> enumValue(json, field);
      case BYTE_STRING -> new JsonPrimitive(base64(json));
      case BOOLEAN, STRING, FLOAT, DOUBLE -> primitive(json);
      case INT, LONG -> integer(primitive(json).getAsString().strip());
    };
  }

  /** Converts a string to an integer in the way of etcd 3.4, which parses the string as JSON. */
  private static JsonPrimitive integer(String text) {
    return new JsonPrimitive(text.equals("null") ? "0" : text);
  }

  private static JsonPrimitive enumValue(JsonElement json, FieldDescriptor field) {
    JsonPrimitive value = json.isJsonNull() ? new JsonPrimitive(0) : primitive(json);
    EnumDescriptor type = field.getEnumType();
    if (!value.isNumber() && type.findValueByName(value.getAsString()) == null) {
      throw EtcdException.malformed(
          "The field %s has an unknown value. Use one of %s."
              .formatted(
                  field.getName(),
                  type.getValues().stream().map(EnumValueDescriptor::getName).toList()));
    }
    return value;
  }

  /**
   * Returns bytes as plain base64. Go accepts base64 with line breaks, and etcd 3.4 also accepts an
   * array of numbers.
   */
  private static String base64(JsonElement json) {
    if (!json.isJsonArray()) {
      require(primitive(json).isString());
      return json.getAsString().replace("\n", "").replace("\r", "");
    }
    JsonArray numbers = json.getAsJsonArray();
    byte[] bytes = new byte[numbers.size()];
    for (int i = 0; i < bytes.length; i++) {
      JsonPrimitive number = primitive(numbers.get(i));
      require(number.isNumber() && number.getAsString().matches("1?\\d?\\d|2[0-4]\\d|25[0-5]"));
      bytes[i] = (byte) number.getAsInt();
    }
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static JsonPrimitive primitive(JsonElement json) {
    require(json.isJsonPrimitive());
    return json.getAsJsonPrimitive();
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new JsonParseException("A value does not have the type that its field requires.");
    }
  }
}
