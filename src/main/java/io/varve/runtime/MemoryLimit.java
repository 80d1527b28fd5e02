package io.varve.runtime;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * The memory that this process may take, and the heap for which its caches and limits are sized.
 *
 * @param limitBytes the variable {@code VARVE_MEMORY}, or the memory of the container or the
 *     machine if that is less
 * @param heapBytes the maximum heap, or less if Java chose the maximum without knowing the limit
 */
public record MemoryLimit(long limitBytes, long heapBytes) {
  /** The variable of the environment that sets the limit. */
  public static final String VARIABLE = "VARVE_MEMORY";

  private static final Pattern SIZE = Pattern.compile("(?i)([1-9][0-9]{0,6})([MG])i?B?");

  /** The heap gets a third of a limit below this size, otherwise two fifths. See memory.sh. */
  private static final long SMALL_BYTES = 512L << 20;

  /**
   * Returns the limit of this process.
   *
   * @throws InvalidConfigurationPropertyValueException if {@code VARVE_MEMORY} is not a size
   */
  public static MemoryLimit ofThisProcess() {
    return of(
        System.getenv(VARIABLE),
        machineBytes(),
        Runtime.getRuntime().maxMemory(),
        ManagementFactory.getRuntimeMXBean().getInputArguments());
  }

  /** Returns the memory of the container, or else of the machine, in bytes. */
  public static long machineBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  static MemoryLimit of(
      @Nullable String variable, long machineBytes, long maxHeapBytes, List<String> jvmOptions) {
    if (variable == null || variable.isEmpty()) {
      return new MemoryLimit(machineBytes, maxHeapBytes);
    }
    long limit = Math.min(parse(variable), machineBytes);
    boolean isHeapSet =
        jvmOptions.stream().anyMatch(option -> option.matches("-(Xmx|XX:Max(HeapSize|RAM)).*"));
    long share = limit < SMALL_BYTES ? limit / 3 : limit * 2 / 5;
    return new MemoryLimit(limit, isHeapSet ? maxHeapBytes : Math.min(maxHeapBytes, share));
  }

  private static long parse(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      throw new InvalidConfigurationPropertyValueException(
          VARIABLE, text, "It must be a size such as 256M or 2G.");
    }
    return Long.parseLong(size.group(1)) << (size.group(2).equalsIgnoreCase("M") ? 20 : 30);
  }
}
