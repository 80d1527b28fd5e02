package io.varve.web.data;

import io.varve.web.data.TxnRequest.KeyJson;
import io.varve.web.data.TxnRequest.OperationJson;
import io.varve.web.data.TxnRequest.PutJson;
import io.varve.web.json.Bytes;
import io.varve.web.json.StreamedJsonReader;
import io.varve.web.limits.SpillFiles;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a request, which the JSON parser adds one by one. If the body is large, the
 * puts, deletes and gets go to the request's {@linkplain SpillFiles file}. The file has a tag in
 * place of each other operation, which stays an object. Used by one thread at a time.
 */
public final class OperationList extends SequentialList<@Nullable OperationJson> {
  private static final int OBJECT = 0;
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int GET = 3;

  /** A longer content type or expiry is not valid, and might not fit {@code writeUTF}. */
  private static final int MAX_TEXT_LENGTH = 1_000;

  private final @Nullable StreamedJsonReader reader = StreamedJsonReader.current();
  private final List<@Nullable OperationJson> objects = new ArrayList<>();
  private SpillFiles.@Nullable Spill file;
  private long fileOffset;
  private int size;

  /** The number of operations at the end of the list that have a record in the file. */
  private int records;

  public OperationList() {
    if (reader != null) {
      reader.markKept();
    }
  }

  /** Whether {@code list} is too large to be turned into objects as a whole. */
  static boolean isSpilled(List<?> list) {
    return list instanceof OperationList operations && operations.file != null;
  }

  @Override
  public boolean add(@Nullable OperationJson operation) {
    size++;
    if (reader == null) {
      return objects.add(operation);
    }
    if (file == null) {
      file = reader.spill();
      fileOffset = file == null ? 0 : file.length();
    }
    int tag = file == null || operation == null ? OBJECT : tagOf(operation);
    if (file != null) {
      file.append(out -> write(tag, operation, out));
      records++;
    }
    if (tag == OBJECT) {
      objects.add(operation);
      reader.markKept();
    } else {
      reader.markSpilled();
    }
    return true;
  }

  /** Returns {@link #OBJECT} for an operation that a record cannot represent exactly. */
  private static int tagOf(OperationJson operation) {
    PutJson put = operation.put();
    if (!operation.equals(of(operation.get(), put, operation.delete()))) {
      return OBJECT;
    } else if (put == null) {
      return operation.get() == null
          ? (operation.delete() == null ? OBJECT : DELETE)
          : operation.delete() == null ? GET : OBJECT;
    }
    boolean isPlain =
        put.key() != null
            && !put.key().isPrefix()
            && length(put.contentType()) + length(put.ttl()) + length(put.expiresAt())
                <= MAX_TEXT_LENGTH;
    return isPlain && operation.get() == null && operation.delete() == null ? PUT : OBJECT;
  }

  private static int length(@Nullable String text) {
    return text == null ? 0 : text.length();
  }

  private static OperationJson of(
      @Nullable KeyJson get, @Nullable PutJson put, @Nullable KeyJson delete) {
    return new OperationJson(
        get, put, delete, null, null, null, null, null, null, null, null, null, null);
  }

  private static void write(int tag, @Nullable OperationJson operation, DataOutput out)
      throws IOException {
    out.write(tag);
    if (tag == OBJECT || operation == null) {
      return;
    }
    PutJson put = operation.put();
    KeyJson other = tag == GET ? operation.get() : operation.delete();
    if (other != null) {
      Bytes.write(other.key(), out);
    } else if (put != null && put.key() != null) {
      Bytes.write(put.key().bytes(), out);
      Bytes.write(put.value(), out);
      writeText(put.contentType(), out);
      writeText(put.ttl(), out);
      writeText(put.expiresAt(), out);
    }
  }

  private static void writeText(@Nullable String text, DataOutput out) throws IOException {
    out.writeBoolean(text != null);
    if (text != null) {
      out.writeUTF(text);
    }
  }

  private static @Nullable OperationJson read(DataInput in, Iterator<@Nullable OperationJson> kept)
      throws IOException {
    int tag = in.readByte();
    if (tag == OBJECT) {
      return kept.next();
    }
    Bytes key = Bytes.read(in);
    if (tag != PUT) {
      return tag == GET ? of(new KeyJson(key), null, null) : of(null, null, new KeyJson(key));
    }
    PutKeyJson putKey = key == null ? null : new PutKeyJson(key, false);
    var put = new PutJson(putKey, Bytes.read(in), readText(in), readText(in), readText(in));
    return of(null, put, null);
  }

  private static @Nullable String readText(DataInput in) throws IOException {
    return in.readBoolean() ? in.readUTF() : null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Iterator<@Nullable OperationJson> iterator() {
    Iterator<@Nullable OperationJson> kept = objects.iterator();
    if (file == null) {
      return kept;
    }
    DataInput in = file.readFrom(fileOffset);
    return new Iterator<@Nullable OperationJson>() {
      private int left = size;

      @Override
      public boolean hasNext() {
        return left > 0;
      }

      @Override
      public @Nullable OperationJson next() {
        if (left == 0) {
          throw new NoSuchElementException();
        }
        try {
          return left-- > records ? kept.next() : read(in, kept);
        } catch (IOException e) {
          throw SpillFiles.failure(e);
        }
      }
    };
  }
}
