package io.varve.web.auth;

import io.varve.web.request.ApiCall;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Reads the bearer token of a request, from the {@code Authorization} header only. */
final class BearerTokenParser {
  private static final String SCHEME = "Bearer ";

  /** Characters of a token besides letters and digits (RFC 6750, section 2.1). */
  private static final String PUNCTUATION = "._~+/-";

  private BearerTokenParser() {}

  /**
   * Returns the token, or null if the request has no token or has several {@code Authorization}
   * headers, which would be ambiguous.
   */
  static @Nullable String parse(ApiCall call) {
    List<String> all = call.headers(HttpHeaders.AUTHORIZATION);
    return all.size() == 1 ? tokenOf(all.getFirst()) : null;
  }

  /**
   * Returns the token of a header, or null where the header is malformed. The scheme is
   * case-insensitive (RFC 9110, section 11.1). The header is parsed by hand, because a regular
   * expression would take longer than the rest of the authentication.
   */
  static @Nullable String tokenOf(String header) {
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return null;
    }
    int begin = skip(header, SCHEME.length(), c -> c == ' ');
    int padding = skip(header, begin, BearerTokenParser::isTokenCharacter);
    int end = skip(header, padding, c -> c == '=');
    boolean isValid = padding > begin && skip(header, end, c -> c == ' ') == header.length();
    return isValid ? header.substring(begin, end) : null;
  }

  /** Returns the index of the first character from {@code start} on that is not {@code skipped}. */
  private static int skip(String text, int start, IntPredicate skipped) {
    int at = start;
    while (at < text.length() && skipped.test(text.charAt(at))) {
      at++;
    }
    return at;
  }

  private static boolean isTokenCharacter(int c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || PUNCTUATION.indexOf(c) >= 0;
  }
}
