package io.varve.mirror;

import io.varve.model.MirroredRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.store.StoreManager;
import io.varve.txn.MirroredRangeManager;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The mirrors of this store, by name. Thread-safe. */
public final class MirrorRegistry implements AutoCloseable {
  private final StoreManager stores;
  private final Map<String, Mirror> byName = new TreeMap<>();

  /** Creates the collection; {@link #start} starts the mirrors. */
  public MirrorRegistry(StoreManager stores, Collection<Mirror> all) {
    this.stores = stores;
    all.forEach(mirror -> byName.put(mirror.settings().name(), mirror));
  }

  public void start() {
    byName.values().forEach(Mirror::start);
  }

  /** All mirrors that are enabled, in the order of their names. */
  public Collection<Mirror> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /** The ranges whose mirrors are not enabled in the settings. */
  public List<MirroredRange> disabled() {
    return stores.latest().transactions().mirrors().ranges().stream()
        .filter(range -> !byName.containsKey(range.mirror()))
        .toList();
  }

  /** Returns the status of each mirror, disabled ones last. May read the disk. */
  public List<MirrorStatus> status() {
    List<MirrorStatus> all = new ArrayList<>(byName.values().stream().map(Mirror::status).toList());
    MirroredRangeManager mirrors = stores.latest().transactions().mirrors();
    for (MirroredRange range : disabled()) {
      var settings =
          new MirrorSettings(range.mirror(), null, range.source(), range.prefix(), false);
      String reason = "The mirror is not enabled in the settings. Detach it to write to the range.";
      var position = mirrors.position(range.mirror());
      all.add(new MirrorStatus(settings, MirrorState.DISABLED, reason, position, null, 0, 0, 0));
    }
    return all;
  }

  /** The mirror of this name. Throws NOT_FOUND. */
  public Mirror find(String name) {
    Mirror found = byName.get(name);
    if (found == null) {
      throw StoreErrors.of(
          ErrorCode.NOT_FOUND,
          "There is no enabled mirror of this name. GET /v1/admin/mirrors lists the mirrors.");
    }
    return found;
  }

  /**
   * Releases the range of a mirror, so that its keys stay and can be written again. If the mirror
   * is still in the settings, it is paused. Throws NOT_FOUND.
   */
  public void detach(String name) {
    var mirrors = stores.transactions().mirrors();
    boolean isDisabled = disabled().stream().anyMatch(range -> range.mirror().equals(name));
    if (!isDisabled) {
      find(name).pause();
    }
    mirrors.detach(name);
  }

  @Override
  public void close() {
    byName.values().forEach(Mirror::close);
  }
}
