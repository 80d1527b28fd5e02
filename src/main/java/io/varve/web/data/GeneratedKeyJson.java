package io.varve.web.data;

import io.varve.model.Key;
import io.varve.model.RevisionKey;
import io.varve.web.data.write.RevisionPlaceholder;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * A generated key, in a response that may be written before the commit. {@link RevisionPlaceholder}
 * completes it.
 *
 * @param pending the key with {@link RevisionKey#PENDING} in place of the revision, in UTF-8
 */
@JsonSerialize(using = GeneratedKeyJson.Writer.class)
public record GeneratedKeyJson(Key pending) {
  /** Returns the placeholders for the keys of a commit, which may be pending or final. */
  public static List<GeneratedKeyJson> of(List<Key> keys) {
    List<GeneratedKeyJson> placeholders = new ArrayList<>(keys.size());
    for (Key key : keys) {
      placeholders.add(new GeneratedKeyJson(RevisionKey.renumber(key, placeholders.size())));
    }
    return placeholders;
  }

  static final class Writer extends ValueSerializer<GeneratedKeyJson> {
    private static final String PENDING = RevisionKey.digits(RevisionKey.PENDING);

    @Override
    public void serialize(GeneratedKeyJson key, JsonGenerator json, SerializationContext context) {
      String text = String.valueOf(key.pending.utf8());
      int at = text.length() - RevisionKey.SUFFIX_BYTES;
      json.writeRawValue(
          '"'
              + new String(JsonStringEncoder.getInstance().quoteAsCharArray(text.substring(0, at)))
              + RevisionPlaceholder.KEY_MARKER
              + text.substring(at + PENDING.length())
              + '"');
    }
  }
}
