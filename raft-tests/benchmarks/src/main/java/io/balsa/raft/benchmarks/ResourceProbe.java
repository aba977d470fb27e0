package io.balsa.raft.benchmarks;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/** Measures the resources of this process. */
final class ResourceProbe {
  private final List<String> heapPools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .map(MemoryPoolMXBean::getName)
          .toList();
  private final LongAccumulator lowestHeap = new LongAccumulator(Long::min, Long.MAX_VALUE);
  private final LongAccumulator longestPause = new LongAccumulator(Long::max, 0);
  private volatile long latestHeap;

  ResourceProbe() {
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      ((NotificationEmitter) collector)
          .addNotificationListener((event, none) -> onCollected(event), null, null);
    }
  }

  private void onCollected(Notification event) {
    var collection = GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData());
    if (!collection.getGcCause().equals("System.gc()")) {
      GcInfo info = collection.getGcInfo();
      latestHeap =
          heapPools.stream()
              .mapToLong(pool -> info.getMemoryUsageAfterGc().get(pool).getUsed())
              .sum();
      lowestHeap.accumulate(latestHeap);
      longestPause.accumulate(info.getDuration());
    }
  }

  /** Returns the lowest heap after a GC since the previous call. It includes some old garbage. */
  long takeHeapBytes() {
    return Math.min(lowestHeap.getThenReset(), latestHeap);
  }

  /** Returns the longest GC since the previous call. */
  long takePauseMillis() {
    return longestPause.getThenReset();
  }

  /** Stops the process for a full GC. */
  long liveBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  long threads() {
    return ManagementFactory.getThreadMXBean().getThreadCount();
  }

  /** Returns 0 on Windows. */
  long fileDescriptors() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getOpenFileDescriptorCount()
        : 0;
  }
}
