package io.varve.etcd.server;

import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An anonymous caller that has every permission and no rate limit. */
final class UnrestrictedCaller implements Caller {
  @Override
  public String id() {
    return "";
  }

  @Override
  public String author() {
    return "";
  }

  @Override
  public boolean mayRead(KeyInterval keys) {
    return true;
  }

  @Override
  public boolean mayWrite(KeyInterval keys) {
    return true;
  }

  @Override
  public boolean hasKeptRights() {
    return true;
  }

  @Override
  public void requireRead(KeyInterval keys) {}

  @Override
  public void requireWrite(KeyInterval keys) {}

  @Override
  public void requireSomeRead() {}

  @Override
  public void requireSomeWrite() {}

  @Override
  public boolean mayObserve() {
    return true;
  }

  @Override
  public void requireOperator() {}

  @Override
  public void requireAdmin() {}

  @Override
  public void admit(BooleanSupplier isUpkeep) {}

  @Override
  public void countBytes(long bytes) {}

  @Override
  public void audit(@Nullable EtcdException failure, Map<String, String> parameters) {}
}
