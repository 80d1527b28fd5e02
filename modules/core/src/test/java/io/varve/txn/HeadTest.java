package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.mvcc.MvccSettings;
import io.varve.txn.options.Isolation;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for {@link ReadView#head} with long values; the simulation compares it with a model. */
final class HeadTest {
  private static final Key KEY = Key.of("k");
  private static final long LATER_MS = 4_000_000_000_000L;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"100000, true", "100000, false", "1000000, false"})
  void head_ofAFlushedValue_neitherCopiesItNorCachesAPart(int bytes, boolean isCached) {
    String longestType = "x".repeat(Value.MAX_CONTENT_TYPE_LENGTH);
    Value value = Value.wrap(new byte[bytes], longestType).expiringAt(LATER_MS);
    try (TestManager first = open();
        Transaction put = first.begin(Isolation.SERIALIZABLE)) {
      put.put(KEY, value);
      assertThat(put.commit()).isInstanceOf(CommitResult.Committed.class);
      var _ = first.store().flush();
    }
    try (TestManager reopened = open();
        Transaction view = reopened.begin(Isolation.SERIALIZABLE)) {
      var _ = isCached ? view.get(KEY) : view.head(KEY); // also loads the classes

      long before = allocatedBytes();
      Entry head = view.head(KEY);

      assertThat(allocatedBytes() - before).isLessThan(bytes / 2);
      assertThat(head).isEqualTo(new Entry(KEY, Value.EMPTY.expiringAt(LATER_MS), new Revision(1)));
      assertThat(view.get(KEY)).isEqualTo(new Entry(KEY, value, new Revision(1)));
    }
  }

  private TestManager open() {
    return TestManager.open(directory, MvccSettings.defaults(directory));
  }

  private static long allocatedBytes() {
    return ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getCurrentThreadAllocatedBytes();
  }
}
