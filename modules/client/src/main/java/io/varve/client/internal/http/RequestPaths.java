package io.varve.client.internal.http;

import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.internal.frames.KeyPaths;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Builds the paths and queries of requests. */
public final class RequestPaths {

  private static final Base64.Encoder BASE64URL = Base64.getUrlEncoder().withoutPadding();

  private RequestPaths() {}

  /** Returns a base URI as text, without a trailing slash. */
  public static String base(URI baseUri) {
    if (!baseUri.isAbsolute() || Endpoint.hostOf(baseUri) == null) {
      throw new IllegalArgumentException(
          "baseUri must have a scheme and a host, such as http://localhost:8080: " + baseUri);
    }
    if (baseUri.getQuery() != null || baseUri.getFragment() != null) {
      throw new IllegalArgumentException("baseUri must have no query and no fragment");
    }
    String text = baseUri.toString();
    return text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
  }

  /**
   * Returns the path of a key below {@code base}. The path contains the key as text if that is
   * safe, and otherwise in base64url.
   */
  public static String key(String base, VarveKey key) {
    return KeyPaths.path(base, key.bytes());
  }

  /** Returns the path of the resource with this id below {@code collection}. */
  public static String element(String collection, String id) {
    if (id.isEmpty() || id.equals(".") || id.equals("..")) {
      throw new IllegalArgumentException("\"" + id + "\" is not an id in " + collection + '.');
    }
    return collection + '/' + percentEncoded(id);
  }

  public static String percentEncoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  public static String base64(VarveKey key) {
    return BASE64URL.encodeToString(key.bytes());
  }

  /**
   * Returns the query for the first page of a scan. If {@code point} is not null, it selects a past
   * state.
   */
  public static Query scan(VarveScan scan, @Nullable String point) {
    return range(scan, point).addFlag("reverse", scan.reverse());
  }

  /** Returns the query for the keys of a scan, without its order. */
  public static Query range(VarveScan scan, @Nullable String point) {
    Query query = new Query().addAll(point);
    if (scan.prefix() != null || scan.start() != null || scan.end() != null) {
      query.add("encoding", "base64url");
    }
    return query
        .addKey("prefix", scan.prefix())
        .addKey("start", scan.start())
        .addKey("end", scan.end());
  }

  /**
   * Builds a query. Values must be of a form that needs no encoding, such as numbers, times and
   * base64url.
   */
  public static final class Query {
    private final StringJoiner parameters = new StringJoiner("&", "?", "").setEmptyValue("");

    /** Adds a parameter, unless its value is null. */
    public Query add(String name, @Nullable Object value) {
      return addAll(value == null ? null : name + '=' + value);
    }

    public Query addKey(String name, @Nullable VarveKey key) {
      return add(name, key == null ? null : base64(key));
    }

    public Query addFlag(String name, boolean flag) {
      return add(name, flag ? true : null);
    }

    /** Adds parameters that are already in the form of a query. */
    public Query addAll(@Nullable String written) {
      if (written != null) {
        parameters.add(written);
      }
      return this;
    }

    @Override
    public String toString() {
      return parameters.toString();
    }
  }
}
