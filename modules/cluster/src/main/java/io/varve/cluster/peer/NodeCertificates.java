package io.varve.cluster.peer;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.NodeProfile;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The key of this node and the certificates that it trusts, which can be rotated. New connections
 * use the latest certificates, and open connections are not affected. Thread-safe.
 */
public final class NodeCertificates {
  /**
   * How long a client may resume a session. Resuming checks no certificate, so a server could
   * remain trusted after a rotation.
   */
  private static final int SESSION_SECONDS = 1;

  private final String protocol;
  private volatile Managers current;

  private record Managers(X509ExtendedKeyManager own, X509ExtendedTrustManager trusted) {
    Managers(KeyManager own, TrustManager trusted) {
      this((X509ExtendedKeyManager) own, (X509ExtendedTrustManager) trusted);
    }
  }

  /**
   * Creates the certificates for a TLS {@code protocol}. Both managers must be extended X.509
   * managers.
   */
  public NodeCertificates(String protocol, KeyManager own, TrustManager trusted) {
    this.current = new Managers(own, trusted);
    this.protocol = protocol;
  }

  /** Replaces the key and the trusted certificates. */
  public void rotate(KeyManager own, TrustManager trusted) {
    current = new Managers(own, trusted);
  }

  /** Returns the certificates for the cluster port. */
  public ClusterSettings.Tls forClusterPort() {
    return new ClusterSettings.Tls(new CurrentKey(), new CurrentTrust(_ -> false));
  }

  /**
   * Returns a context for requests to the HTTP API of other nodes. The context trusts a server
   * whose certificate a member has reported over the cluster port, or that the authority of the
   * nodes has signed. The authority of the API is therefore never trusted, and cannot open the
   * cluster port.
   *
   * @param isReported tests a fingerprint, as in {@link NodeProfile#apiCertificates}
   */
  public SSLContext forHttp(Predicate<String> isReported) {
    try {
      SSLContext context = SSLContext.getInstance(protocol);
      context.init(
          new KeyManager[] {new CurrentKey()},
          new TrustManager[] {new CurrentTrust(isReported)},
          null);
      context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          ("Cannot set up %s between the nodes. Check the SSL bundle that varve.cluster.ssl-bundle"
                  + " names.")
              .formatted(protocol),
          e);
    }
  }

  /**
   * The current key. A handshake asks for the key several times. If the key is rotated in between,
   * that handshake may fail, but the next handshake succeeds.
   */
  private final class CurrentKey extends X509ExtendedKeyManager {
    @Override
    public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
      return current.own.getClientAliases(type, issuers);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return current.own.chooseClientAlias(types, issuers, socket);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
        String[] types, Principal[] issuers, SSLEngine engine) {
      return current.own.chooseEngineClientAlias(types, issuers, engine);
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
      return current.own.getServerAliases(type, issuers);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return current.own.chooseServerAlias(type, issuers, socket);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
        String type, Principal[] issuers, SSLEngine engine) {
      return current.own.chooseEngineServerAlias(type, issuers, engine);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
      return current.own.getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
      return current.own.getPrivateKey(alias);
    }
  }

  private final class CurrentTrust extends X509ExtendedTrustManager {
    private final Predicate<String> isReported;

    CurrentTrust(Predicate<String> isReported) {
      this.isReported = isReported;
    }

    /** Whether a member has reported the certificate. Throws if that certificate has expired. */
    private boolean isOfMember(X509Certificate server) throws CertificateException {
      if (!isReported.test(NodeProfile.digest(server.getEncoded()))) {
        return false;
      }
      server.checkValidity();
      return true;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      current.trusted.checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      current.trusted.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      current.trusted.checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (!isOfMember(chain[0])) {
        current.trusted.checkServerTrusted(chain, type);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      if (!isOfMember(chain[0])) {
        current.trusted.checkServerTrusted(chain, type, socket);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      if (!isOfMember(chain[0])) {
        current.trusted.checkServerTrusted(chain, type, engine);
      }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return current.trusted.getAcceptedIssuers();
    }
  }
}
