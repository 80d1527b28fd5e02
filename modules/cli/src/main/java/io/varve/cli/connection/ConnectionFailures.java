package io.varve.cli.connection;

import io.varve.client.UnauthenticatedException;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains a call that did not reach the API, in terms of the options of the command line. */
public final class ConnectionFailures {
  private ConnectionFailures() {}

  /** Returns the message of {@code failure}, with the URL and a remedy if the connection failed. */
  public static String explain(VarveException failure, ConnectionSettings connection) {
    String url =
        connection.urls().stream()
            .map(URI::toString)
            .map(each -> each.replaceFirst("//[^/]*@", "//")) // the URL may contain a password
            .collect(Collectors.joining(", "));
    String message = String.valueOf(failure.getMessage());
    if (failure.code().equals(VarveProblem.TLS_FAILED)) {
      return "The TLS handshake with " + url + " failed. " + tlsRemedy(failure, connection);
    } else if (failure.code().equals(VarveProblem.UNEXPECTED_RESPONSE)) {
      boolean mayNeedTls = failure.status() == 400 && !connection.usesTls();
      return message + " The server is " + url + (mayNeedTls ? "; it may need https://." : ".");
    } else if (failure instanceof UnauthenticatedException && connection.isSignedIn()) {
      return "The server does not accept your sign-in. Run varve login; the audit log has the"
          + " reason.";
    } else if (failure instanceof UnauthenticatedException) {
      return connection.token() == null
          ? "The server at "
              + url
              + " requires a token. Set VARVE_TOKEN, or name a file with --token-file."
              + " People sign in with varve login."
          : message + " Check the token in VARVE_TOKEN or in the token file.";
    } else if (failure.status() != 0) {
      return message;
    } else if (mentions(failure, "unrecognized SSL message")) {
      return "The server at " + url + " does not use TLS. Write http:// in the URL.";
    } else if (!(failure instanceof UnknownOutcomeException)
        && has(failure, ConnectException.class)) {
      return ("Cannot reach %s (%s). Start a server with 'varve serve', or name another with --url"
              + " or VARVE_URL.")
          .formatted(url, reason(failure));
    }
    boolean mayNeedCertificate = connection.usesTls() && has(failure, IOException.class);
    return message
        + " The server is "
        + url
        + (mayNeedCertificate ? "; it may require a client certificate that it trusts." : ".");
  }

  private static String reason(VarveException failure) {
    if (has(failure, UnknownHostException.class)) {
      return "unknown host";
    }
    return has(failure, SocketTimeoutException.class) ? "timeout" : "connection failed";
  }

  private static String tlsRemedy(VarveException failure, ConnectionSettings connection) {
    if (has(failure, CertificateExpiredException.class)
        || has(failure, CertificateNotYetValidException.class)) {
      return "The server's certificate has expired or is not valid yet. Renew it, or correct the"
          + " clock.";
    } else if (has(failure, CertPathBuilderException.class)
        || has(failure, CertPathValidatorException.class)) {
      return "The server's certificate is not trusted. Name its authority with --cacert FILE.";
    } else if (has(failure, CertificateException.class)) {
      return "The server's certificate is not valid for this host. Use a host name that"
          + " the certificate lists.";
    }
    return connection.tls().certificate() == null
        ? "If the server requires a client certificate, name it with --cert FILE and --key FILE."
        : "Check that the server trusts the client certificate, and that the key belongs to it.";
  }

  private static boolean has(Throwable failure, Class<? extends Throwable> type) {
    return causes(failure).anyMatch(type::isInstance);
  }

  private static boolean mentions(Throwable failure, String word) {
    return causes(failure).anyMatch(cause -> String.valueOf(cause.getMessage()).contains(word));
  }

  private static Stream<Throwable> causes(Throwable failure) {
    Throwable cause = failure.getCause();
    return Stream.concat(Stream.of(failure), cause == null ? Stream.empty() : causes(cause));
  }
}
