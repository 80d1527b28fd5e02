package io.varve.faults.powercut;

import static io.varve.faults.powercut.VolatileDevice.PAGE_BYTES;
import static io.varve.faults.powercut.VolatileDevice.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class VolatileDeviceTest {
  private final VolatileDevice device =
      new VolatileDevice(2 * PAGE_BYTES, SECTOR_BYTES, new SplittableRandom(1));

  @Test
  void powerOff_afterUnflushedWrite_keepsNoneSomeOrAllOfItsSectors() {
    Set<String> outcomes = new HashSet<>();
    for (int cut = 0; cut < 200; cut++) {
      write("old");
      assertThat(device.flush()).isTrue();
      write("new");

      boolean lostData = device.powerOff();

      device.powerOn();
      assertThat(lostData).isEqualTo(!read().equals("new"));
      outcomes.add(read());
    }
    assertThat(outcomes).allMatch(it -> it.matches("[on][le][dw]")).hasSize(8);
  }

  @Test
  void powerOff_afterIgnoredFlush_losesTheWrite() {
    write("old");
    assertThat(device.flush()).isTrue();
    device.ignoreFlushes();
    write("new");
    assertThat(device.flush()).isTrue();

    assertThat(device.powerOff()).isTrue();

    device.powerOn();
    assertThat(read()).isEqualTo("old");
  }

  @Test
  void io_whileOff_failsAndChangesNothing() {
    assertThat(device.powerOff()).isFalse();

    assertThat(device.write(PAGE_BYTES, ByteBuffer.wrap(new byte[] {1}))).isFalse();
    assertThat(device.read(0, ByteBuffer.allocate(1))).isFalse();
    assertThat(device.flush()).isFalse();

    device.powerOn();
    assertThat(read()).isEqualTo("\0\0\0");
  }

  /** Writes each of three letters to a sector, across the border of two pages. */
  private void write(String letters) {
    ByteBuffer sectors = ByteBuffer.allocate(3 * SECTOR_BYTES);
    for (int i = 0; i < 3; i++) {
      sectors.put(i * SECTOR_BYTES, (byte) letters.charAt(i));
    }
    assertThat(device.write(PAGE_BYTES - SECTOR_BYTES, sectors)).isTrue();
  }

  private String read() {
    ByteBuffer sectors = ByteBuffer.allocate(3 * SECTOR_BYTES);
    assertThat(device.read(PAGE_BYTES - SECTOR_BYTES, sectors)).isTrue();
    StringBuilder letters = new StringBuilder();
    for (int i = 0; i < 3; i++) {
      letters.append((char) sectors.get(i * SECTOR_BYTES));
    }
    return letters.toString();
  }
}
