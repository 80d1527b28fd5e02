package io.varve.faults.powercut;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.faults.cluster.Node;
import java.util.ArrayList;
import java.util.List;

/**
 * The power of all nodes and their disks. A cut usually comes at a flush of a disk, just before the
 * flush takes effect: that is when most is at risk, and a timer would rarely hit it. Thread-safe;
 * its lock comes before that of a device.
 */
final class PowerSupply {
  private final List<Node> nodes;

  @GuardedBy("this")
  private final List<VolatileDevice> devices = new ArrayList<>();

  @GuardedBy("this")
  private long flushes;

  @GuardedBy("this")
  private long fatalFlush;

  @GuardedBy("this")
  private boolean isOff;

  @GuardedBy("this")
  private Cut lastCut = new Cut(0, false);

  /**
   * A cut that has happened.
   *
   * @param lostWrites whether a device lost writes that it had accepted
   */
  record Cut(long nanoTime, boolean lostWrites) {}

  PowerSupply(List<Node> nodes) {
    this.nodes = List.copyOf(nodes);
  }

  synchronized void connect(VolatileDevice device) {
    devices.add(device);
  }

  /** Counts a flush of a device, and cuts the power if that is due. */
  synchronized void beforeFlush() {
    if (++flushes == fatalFlush) {
      cut();
    }
  }

  synchronized long flushes() {
    return flushes;
  }

  /** Schedules a cut; 1 means the next flush of any device. */
  synchronized void cutAtFlush(long count) {
    fatalFlush = flushes + count;
  }

  /** Cuts the power now, unless it is off. */
  synchronized void cut() {
    if (isOff) {
      return;
    }
    long nanoTime = System.nanoTime();
    // The processes go first: after a real cut, none of them sees an I/O error or responds.
    nodes.forEach(Node::killWithoutWaiting);
    boolean lostWrites = false;
    for (VolatileDevice device : devices) {
      lostWrites |= device.powerOff();
    }
    lastCut = new Cut(nanoTime, lostWrites);
    fatalFlush = 0;
    isOff = true;
  }

  synchronized boolean isOff() {
    return isOff;
  }

  synchronized Cut lastCut() {
    return lastCut;
  }

  synchronized void switchOn() {
    devices.forEach(VolatileDevice::powerOn);
    isOff = false;
  }
}
