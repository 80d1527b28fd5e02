package io.varve.web.data.scan;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.web.http.Base64Url;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Encodes page tokens as text that is signed by this store for one caller. Thread-safe. */
public final class PageTokenCodec {
  /*
   * The text is base64url of the token and its HMAC-SHA256:
   *
   *   | format, 1 byte | direction, 1 | store id, 8 | revision, 8 | scope | whole range | rest |
   *   | keys only, 1 | limit, 4 | read time, 8 | HMAC, 32 |
   *
   * The HMAC also covers the id of the caller, so that no caller can continue the scan of another.
   * The scope is its length in 2 bytes and its characters.
   * A range is its two ends, each with its length, -1 for none. The ends that the rest shares with
   * the whole are there twice; that is simpler than to leave them out.
   */
  private static final String ALGORITHM = "HmacSHA256";
  private static final int MAC_BYTES = 32;
  private static final byte FORMAT = 2;
  private static final int NO_KEY = -1;

  private final Supplier<byte[]> secret;

  /** Signs with the {@code secret} of the store in use. */
  public PageTokenCodec(Supplier<byte[]> secret) {
    this.secret = secret;
  }

  /** Returns the text of a token for the caller with this id. */
  String encode(PageToken token, String owner) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      out.writeBoolean(token.reverse());
      out.writeLong(HexFormat.fromHexDigitsToLong(token.storeId().text()));
      out.writeLong(token.revision().value());
      out.writeUTF(token.scope());
      write(out, token.whole());
      write(out, token.remaining());
      out.writeBoolean(token.keysOnly());
      out.writeInt(token.limit());
      out.writeLong(token.readTimeMs());
      out.write(mac(owner, bytes.toByteArray()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64Url.encode(bytes.toByteArray());
  }

  /** Decodes a token of the caller with this id; throws {@code INVALID_PAGE_TOKEN}. */
  PageToken decode(String text, String owner) {
    byte[] bytes = Base64Url.decode(text);
    if (bytes == null || bytes.length <= MAC_BYTES) {
      throw invalid();
    }
    byte[] content = Arrays.copyOf(bytes, bytes.length - MAC_BYTES);
    byte[] mac = Arrays.copyOfRange(bytes, content.length, bytes.length);
    if (!MessageDigest.isEqual(mac(owner, content), mac)) {
      throw invalid();
    }
    try (var in = new DataInputStream(new ByteArrayInputStream(content))) {
      if (in.readByte() != FORMAT) {
        throw invalid();
      }
      boolean reverse = in.readBoolean();
      StoreId storeId = StoreId.of(in.readLong());
      Revision revision = new Revision(in.readLong());
      String scope = in.readUTF();
      KeyRange whole = new KeyRange(readKey(in), readKey(in));
      KeyRange rest = new KeyRange(readKey(in), readKey(in));
      boolean keysOnly = in.readBoolean();
      int limit = in.readInt();
      long readTimeMs = in.readLong();
      return new PageToken(
          storeId, revision, scope, reverse, whole, rest, keysOnly, limit, readTimeMs);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot decode a page token although its signature is valid.", e);
    }
  }

  private static StoreException invalid() {
    return StoreErrors.invalidPageToken(
        "This page token belongs to another store or another caller. Restart the scan without it.");
  }

  private byte[] mac(String owner, byte[] content) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret.get(), ALGORITHM));
      byte[] whose = owner.getBytes(StandardCharsets.UTF_8);
      // The length comes first, so that no two pairs have the same bytes.
      mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(whose.length).array());
      mac.update(whose);
      return mac.doFinal(content);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JVM lacks the required algorithm " + ALGORITHM, e);
    }
  }

  private static void write(DataOutputStream out, KeyRange range) throws IOException {
    write(out, range.start());
    write(out, range.end());
  }

  private static void write(DataOutputStream out, @Nullable Key key) throws IOException {
    if (key == null) {
      out.writeInt(NO_KEY);
    } else {
      out.writeInt(key.length());
      out.write(key.array());
    }
  }

  private static @Nullable Key readKey(DataInputStream in) throws IOException {
    int length = in.readInt();
    return length == NO_KEY ? null : Key.wrap(in.readNBytes(length));
  }
}
