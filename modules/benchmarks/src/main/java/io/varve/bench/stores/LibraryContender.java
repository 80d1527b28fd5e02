package io.varve.bench.stores;

import io.varve.embedded.Bytes;
import io.varve.embedded.Options;
import io.varve.embedded.TunedVarve;
import io.varve.embedded.Varve;
import io.varve.model.api.Durability;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Varve through the public API of its library, with the default options but for durability. */
final class LibraryContender implements BulkContender {
  private final Varve varve;

  LibraryContender(Path directory, Durability durability) {
    this.varve = Varve.open(directory, Options.defaults().withDurability(durability));
  }

  @Override
  public void load(int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values) {
    varve.load(loader -> putAll(loader::put, entries, keys, values));
  }

  @Override
  public void commit(int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values) {
    varve.write(transaction -> putAll(transaction::put, entries, keys, values));
  }

  private static void putAll(
      BiConsumer<Bytes, Bytes> put,
      int entries,
      IntFunction<byte[]> keys,
      IntFunction<byte[]> values) {
    for (int i = 0; i < entries; i++) {
      put.accept(Bytes.wrap(keys.apply(i)), Bytes.wrap(values.apply(i)));
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return varve
        .read(state -> state.get(Bytes.wrap(key)))
        .map(entry -> entry.value().toByteArray())
        .orElse(null);
  }

  @Override
  public void flush() {
    varve.flush();
  }

  /** Ends the postponement of compactions, which would leave up to 15 files at level 0. */
  @Override
  public void settle() throws InterruptedException {
    TunedVarve.engineOf(varve).store().compaction().allowPostponedCompaction(false);
    while (varve.statistics().pendingCompactionBytes() > 0
        || TunedVarve.engineOf(varve).store().status().engine().compactions().running() > 0) {
      Thread.sleep(POLL_MS);
    }
  }

  @Override
  public void close() {
    varve.close();
  }
}
