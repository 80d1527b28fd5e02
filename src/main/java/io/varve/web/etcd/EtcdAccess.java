package io.varve.web.etcd;

import io.varve.etcd.model.Caller;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.server.JsonGateway;
import io.varve.etcd.store.EtcdErrors;
import io.varve.etcd.store.RowLayout;
import io.varve.model.KeyRange;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.security.AuthenticationMode;
import io.varve.security.ClientCertificate;
import io.varve.security.Identity;
import io.varve.security.access.Action;
import io.varve.web.auth.AuditLog;
import io.varve.web.filter.RateLimitFilter;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the tokens, certificates, grants and rates of the HTTP API to calls of the etcd API, and
 * writes their audit lines. Grants apply to the stored keys. Thread-safe.
 */
public final class EtcdAccess {
  private final AuthenticationMode authentication;
  private final RowLayout layout;
  private final RateLimitFilter rates;
  private final AuditLog audit;

  public EtcdAccess(
      AuthenticationMode authentication, RowLayout layout, RateLimitFilter rates, AuditLog audit) {
    this.authentication = authentication;
    this.layout = layout;
    this.rates = rates;
    this.audit = audit;
  }

  boolean requiresCredentials() {
    return authentication.isNeeded();
  }

  Caller authenticate(Credentials credentials, String method) {
    Identity identity =
        identify(
            credentials,
            reason ->
                audit.logCall(
                    null,
                    credentials.address(),
                    "/" + method,
                    401,
                    ErrorCode.UNAUTHENTICATED,
                    Map.of(),
                    reason));
    if (identity == null) {
      throw (credentials.token() == null ? EtcdError.USER_EMPTY : EtcdError.INVALID_TOKEN)
          .exception();
    }
    var known = new EtcdCaller(identity, credentials, method);
    try {
      EtcdCaller.require(known.caller::requireAnyRight);
    } catch (EtcdException e) {
      known.audit(e, Map.of());
      throw e;
    }
    return known;
  }

  @Nullable Identity identify(Credentials credentials) {
    return identify(credentials, _ -> {});
  }

  private @Nullable Identity identify(Credentials credentials, Consumer<String> onRefusal) {
    Credentials.Certificate own = credentials.certificate();
    ClientCertificate certificate =
        own == null ? null : new ClientCertificate(own.subject(), own.expiresAt());
    return EtcdErrors.translating(
        () -> authentication.identify(credentials.token(), certificate, onRefusal));
  }

  private final class EtcdCaller implements Caller {
    private final io.varve.web.request.Caller caller;
    private final Credentials credentials;
    private final String method;

    EtcdCaller(Identity identity, Credentials credentials, String method) {
      this.caller = new io.varve.web.request.Caller(identity);
      this.credentials = credentials;
      this.method = method;
    }

    @Override
    public String id() {
      return caller.principal().id();
    }

    @Override
    public String author() {
      return caller.principal().author();
    }

    @Override
    public boolean mayRead(KeyInterval keys) {
      return allows(Action.READ, keys);
    }

    @Override
    public boolean mayWrite(KeyInterval keys) {
      return allows(Action.WRITE, keys);
    }

    @Override
    public boolean mayObserve() {
      return caller.mayObserve();
    }

    private boolean allows(Action action, KeyInterval keys) {
      return !authentication.isNeeded() || caller.principal().allows(action, rowsOf(keys));
    }

    /** Returns the rows to authorize. An empty interval requires a grant on its start key. */
    private KeyRange rowsOf(KeyInterval keys) {
      KeyRange rows = layout.rowsOf(keys);
      return rows.isEmpty() ? KeyRange.single(rows.first()) : rows;
    }

    @Override
    public void requireRead(KeyInterval keys) {
      if (!mayRead(keys)) {
        require(() -> caller.require(Action.READ, rowsOf(keys)));
      }
    }

    @Override
    public void requireWrite(KeyInterval keys) {
      if (!mayWrite(keys)) {
        require(() -> caller.require(Action.WRITE, rowsOf(keys)));
      }
    }

    @Override
    public void requireSomeRead() {
      require(() -> caller.requireSome(Action.READ, rowsOf(KeyInterval.ALL)));
    }

    @Override
    public void requireSomeWrite() {
      require(() -> caller.requireSome(Action.WRITE, rowsOf(KeyInterval.ALL)));
    }

    @Override
    public void requireOperator() {
      require(() -> caller.require(Action.OPERATE));
    }

    @Override
    public void requireAdmin() {
      require(caller::requireAdmin);
    }

    @Override
    public boolean hasKeptRights() {
      return caller.identity().hasKeptRights();
    }

    @Override
    public void admit(BooleanSupplier isUpkeep) {
      require(() -> rates.admit(id(), isUpkeep));
    }

    private static void require(Runnable check) {
      try {
        check.run();
      } catch (StoreException e) {
        throw EtcdErrors.translate(e);
      }
    }

    @Override
    public void countBytes(long bytes) {
      rates.countBytes(id(), bytes);
    }

    @Override
    public void audit(@Nullable EtcdException failure, Map<String, String> parameters) {
      if (caller.denial() != null || caller.adminAction() != null) {
        audit.logCall(
            caller,
            credentials.address(),
            "/" + method,
            failure == null ? 200 : JsonGateway.statusOf(failure.code()),
            caller.denial() == null ? null : ErrorCode.FORBIDDEN,
            parameters,
            null);
      }
    }
  }
}
