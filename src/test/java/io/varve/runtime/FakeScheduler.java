package io.varve.runtime;

import javax.management.ObjectName;
import jdk.management.VirtualThreadSchedulerMXBean;

/** A scheduler whose load stays as it is. */
final class FakeScheduler implements VirtualThreadSchedulerMXBean {
  private final int mounted;
  private final int queued;
  private int carriers;

  FakeScheduler(int carriers, int mounted, int queued) {
    this.carriers = carriers;
    this.mounted = mounted;
    this.queued = queued;
  }

  @Override
  public int getParallelism() {
    return carriers;
  }

  @Override
  public void setParallelism(int size) {
    carriers = size;
  }

  @Override
  public int getPoolSize() {
    return carriers;
  }

  @Override
  public int getMountedVirtualThreadCount() {
    return mounted;
  }

  @Override
  public long getQueuedVirtualThreadCount() {
    return queued;
  }

  @Override
  public ObjectName getObjectName() {
    return ObjectName.WILDCARD;
  }
}
