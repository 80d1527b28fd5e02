package io.varve.web.request;

import io.varve.model.AccessErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.StoreErrors;
import io.varve.security.Identity;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.txn.RevertRequest;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.interactive.TransactionRef;
import io.varve.txn.ops.Condition;
import io.varve.txn.ops.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The caller of a request, with their rights. Used by the thread of the request alone. */
public final class Caller {
  /*
   * A forbidden request is refused before the store is read. So the response, and how long it takes,
   * depends on nothing but the request and the grants.
   */
  private final Identity identity;
  private final Principal principal;
  private boolean isAuthorizationChecked;
  private @Nullable Action adminAction;
  private @Nullable Denial denial;
  private Map<String, String> auditedFacts = Map.of();

  /**
   * A denied action.
   *
   * @param action the action that the caller attempted
   * @param range the keys that the action concerned; all keys if it does not concern keys
   */
  public record Denial(Action action, KeyRange range) {}

  public Caller(Identity identity) {
    this.identity = identity;
    this.principal = identity.principal();
  }

  /** The name of the caller in the audit log. */
  public String name() {
    return principal.id().isEmpty() ? "anonymous" : principal.author();
  }

  public Identity identity() {
    return identity;
  }

  /**
   * Throws UNAUTHENTICATED if the credentials have expired or were revoked since the request began,
   * and FORBIDDEN if they have lost a right. Thread-safe.
   */
  public void requireKeptRights() {
    if (!identity.hasKeptRights()) {
      throw identity.isRevoked() ? AccessErrors.revoked() : AccessErrors.rightsLost();
    }
  }

  /** Throws FORBIDDEN if the caller has no right at all, as a person whom no grant names. */
  public void requireAnyRight() {
    if (!principal.hasRights()) {
      recordDenial(Action.READ, KeyRange.ALL);
      throw AccessErrors.noGrant();
    }
  }

  public Principal principal() {
    return principal;
  }

  /** Throws FORBIDDEN unless the caller may perform {@code action} on this key. */
  public void require(Action action, Key key) {
    require(action, KeyRange.single(key));
  }

  /** Throws FORBIDDEN unless the caller may perform {@code action} on every key of the range. */
  public void require(Action action, KeyRange range) {
    isAuthorizationChecked = true;
    if (!principal.allows(action, range)) {
      recordDenial(action, range);
      throw AccessErrors.forbidden(action.verb(), range);
    }
  }

  /** Throws FORBIDDEN unless the caller may perform {@code action} on the service as a whole. */
  public void require(Action action) {
    isAuthorizationChecked = true;
    if (action == Action.OPERATE || action == Action.ADMINISTER) {
      adminAction = action;
    }
    if (!principal.allows(action, KeyRange.ALL)) {
      recordDenial(action, KeyRange.ALL);
      throw AccessErrors.forbidden(action.verb());
    }
  }

  /**
   * Has the audit log record this call of a writer, which has changed a tag or taken back a job.
   */
  public void auditChange() {
    adminAction = Action.WRITE;
  }

  /** Adds a fact to the parameters in the audit log. */
  public void audit(String name, Object value) {
    auditedFacts = new HashMap<>(auditedFacts);
    auditedFacts.put(name, value.toString());
  }

  public Map<String, String> auditedFacts() {
    return auditedFacts;
  }

  /** Throws {@code FORBIDDEN} unless the caller may administer the service. */
  public void requireAdmin() {
    require(Action.ADMINISTER);
  }

  /** Throws FORBIDDEN unless the caller may read every key of the range. */
  public void requireReader(KeyRange range) {
    require(Action.READ, range);
  }

  /** Whether the caller may read the status, and so learn figures of the whole store. */
  public boolean mayObserve() {
    return principal.allows(Action.OBSERVE, KeyRange.ALL);
  }

  /** Whether the caller may learn that the settings name this range. */
  public boolean mayKnowOf(KeyRange range) {
    return principal.allows(Action.OPERATE, KeyRange.ALL)
        || principal.allowsSome(Action.READ, range);
  }

  /** Throws FORBIDDEN unless the caller may perform {@code action} on at least one key. */
  public void requireSome(Action action) {
    isAuthorizationChecked = true;
    if (!principal.allowsSome(action)) {
      recordDenial(action, KeyRange.ALL);
      throw AccessErrors.forbidden(action.verb());
    }
  }

  /** Throws FORBIDDEN unless the caller may perform {@code action} on a key of the range. */
  public void requireSome(Action action, KeyRange range) {
    isAuthorizationChecked = true;
    if (!principal.allowsSome(action, range)) {
      recordDenial(action, range);
      throw AccessErrors.forbidden(action.verb(), range);
    }
  }

  /** Returns the keys of the range that the caller may read. Throws FORBIDDEN if there are none. */
  public KeyRanges readableIn(KeyRange range) {
    requireSome(Action.READ, range);
    return KeyRanges.of(principal.of(Action.READ).within(range));
  }

  /** Throws FORBIDDEN unless the caller may read all keys of these conditions. */
  public void requireConditions(List<Condition> conditions) {
    isAuthorizationChecked = true;
    for (Condition condition : conditions) {
      require(Action.READ, condition.range());
    }
  }

  /** Throws FORBIDDEN unless the caller may do all of these operations. */
  public void requireOperations(List<Operation> operations) {
    isAuthorizationChecked = true;
    for (Operation operation : operations) {
      switch (operation) {
        case Operation.Get get -> require(Action.READ, get.key());
        case Operation.Scan scan -> require(Action.READ, scan.range());
        case Operation.Put put -> require(Action.WRITE, put.key());
        case Operation.Append append -> require(Action.WRITE, KeyRange.prefix(append.prefix()));
        case Operation.Delete delete -> require(Action.WRITE, delete.key());
        case Operation.Touch touch -> require(Action.WRITE, touch.key());
        case Operation.Add add -> require(Action.WRITE, add.key());
        case Operation.Increment increment -> require(Action.WRITE, increment.key());
        case Operation.Count count -> require(Action.READ, count.range());
        case Operation.DeleteRange delete -> require(Action.WRITE, delete.range());
        case Operation.Enqueue enqueue -> require(Action.WRITE, enqueue.job().queue().key());
        case Operation.Coordinate(CoordinationStep step) ->
            require(step.writes() ? Action.WRITE : Action.READ, step.name().key());
        case Operation.Pop pop -> {
          require(Action.READ, pop.range());
          require(Action.WRITE, pop.range());
        }
        case Operation.Revert(RevertRequest revert) -> {
          revert.keys().ranges().forEach(range -> require(Action.READ, range));
          if (!revert.isDryRun()) {
            revert.keys().ranges().forEach(range -> require(Action.WRITE, range));
          }
        }
      }
    }
  }

  /** Returns a reference that finds the transaction with this id only if this caller owns it. */
  public TransactionRef transaction(String id) {
    isAuthorizationChecked = true;
    return new TransactionRef(principal.id(), id);
  }

  /** Records the first refusal, which ends the request. */
  private void recordDenial(Action action, KeyRange range) {
    if (denial == null) {
      denial = new Denial(action, range);
    }
  }

  /** Marks the request as authorized, since it requires no right. */
  public void markAuthorized() {
    isAuthorizationChecked = true;
  }

  /** Throws INTERNAL_ERROR unless authorization was checked. */
  public void requireAuthorizationChecked() {
    if (!isAuthorizationChecked) {
      throw StoreErrors.internal("authorize the caller", null);
    }
  }

  /** The administrative action that the caller asked for, or null. */
  public @Nullable Action adminAction() {
    return adminAction;
  }

  /** Returns the denied action, or null if nothing was denied. */
  public @Nullable Denial denial() {
    return denial;
  }
}
