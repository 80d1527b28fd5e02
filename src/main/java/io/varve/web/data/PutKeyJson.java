package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.StoreErrors;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** The key of a put, which is given or is generated from the commit's revision. Immutable. */
@Schema(
    name = "PutKey",
    description =
        "A key, or the prefix of a key that is generated from the revision of its commit.",
    oneOf = {String.class, Bytes.Encoded.class, PutKeyJson.RevisionKeyJson.class},
    example = "users/42")
@JsonDeserialize(using = PutKeyJson.Reader.class)
final class PutKeyJson {
  private final Bytes bytes;
  private final boolean isPrefix;

  PutKeyJson(Bytes bytes, boolean isPrefix) {
    this.bytes = bytes;
    this.isPrefix = isPrefix;
  }

  Bytes bytes() {
    return bytes;
  }

  /** Whether this is the prefix of a generated key, to which the revision is appended. */
  boolean isPrefix() {
    return isPrefix;
  }

  /** The form of a key that is generated from the revision, for the OpenAPI document. */
  @Schema(
      name = "RevisionKey",
      description =
          "A key that is generated from its prefix, 16 digits of the revision, and 6 digits that"
              + " number the generated keys of the commit.")
  record RevisionKeyJson(
      @Doc("The prefix of the key.") @Doc.Example("log/") String prefix,
      @Doc("Always true.") @Doc.Example("true") boolean revision) {}

  static final class Reader extends ValueDeserializer<PutKeyJson> {
    private static final Bytes.Reader BYTES = new Bytes.Reader();

    @Override
    public PutKeyJson deserialize(JsonParser json, DeserializationContext context) {
      if (json.currentToken() != JsonToken.START_OBJECT) {
        return new PutKeyJson(BYTES.deserialize(json, context), false);
      }
      JsonNode object = context.readTree(json);
      boolean isPrefix = object.has("prefix") || object.has("revision");
      if (isPrefix
          && !(object.size() == 2
              && object.path("prefix").isString()
              && object.path("revision").isBoolean()
              && object.path("revision").booleanValue())) {
        throw StoreErrors.malformed(
            "", "A key from the revision has the form {\"prefix\": a string, \"revision\": true}.");
      }
      try (JsonParser bytes = (isPrefix ? object.path("prefix") : object).traverse(context)) {
        bytes.nextToken();
        return new PutKeyJson(BYTES.deserialize(bytes, context), isPrefix);
      }
    }
  }
}
