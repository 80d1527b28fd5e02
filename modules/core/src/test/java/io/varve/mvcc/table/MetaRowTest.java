package io.varve.mvcc.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests for {@link MetaRow}. */
final class MetaRowTest {
  private static final MetaRow LOST = new MetaRow("lost/");
  private static final MetaRow LOST_TIMES = new MetaRow("lost-times/");
  private static final MetaRow OUTCOMES = new MetaRow("outcome/");

  private final StorageService storage = InMemoryStorageService.create();

  @Test
  void cursor_seesOnlyItsOwnKind_inBothDirections() {
    var rows = new StorageBatch();
    List.of(LOST_TIMES, LOST, OUTCOMES)
        .forEach(kind -> kind.put(rows, kind.key(5), MetaRow.longs(1)));
    storage.write(rows);

    assertThat(LOST.list(storage, (key, _) -> LOST.numberIn(key))).containsExactly(5L);
    try (StorageIterator cursor = LOST.iterate(storage)) {
      cursor.seekForPrev(LOST.key(4));
      assertThat(cursor.valid()).isFalse();
    }
  }

  @Test
  void keyOfAnotherKind_isRefused() {
    assertThatThrownBy(() -> LOST.delete(new StorageBatch(), LOST_TIMES.key(5)))
        .hasMessageContaining("its owner's kind");
  }

  @Test
  void truncatedKey_isDamage() {
    assertThat(
            StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> LOST.suffix(LOST.key(5), 9))
                .detail())
        .contains("lost/");
  }
}
