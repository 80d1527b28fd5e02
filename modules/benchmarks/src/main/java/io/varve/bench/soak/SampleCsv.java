package io.varve.bench.soak;

import io.varve.bench.soak.store.ResourceUsage;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The samples of a run as CSV. A cell is empty where nothing told the number. */
final class SampleCsv {
  private static final String HEADER =
      "elapsed_seconds,seconds,operations,operations_per_second,conflicts,errors,wrong_responses,"
          + "p50_micros,p99_micros,p999_micros,max_micros,heap_used_bytes,rss_bytes,"
          + "file_descriptors,native_handles,sst_bytes,revision\n";

  private SampleCsv() {}

  static String of(List<Sample> samples) {
    return samples.stream().map(SampleCsv::line).collect(Collectors.joining("", HEADER, ""));
  }

  static String line(Sample sample) {
    Latency latency = sample.latency();
    ResourceUsage figures = sample.figures();
    return String.format(
        Locale.ROOT,
        "%.1f,%.2f,%d,%.1f,%d,%d,%d,%d,%d,%d,%d,%s,%s,%s,%s,%s,%s\n",
        sample.elapsedSeconds(),
        sample.seconds(),
        sample.operations(),
        sample.perSecond(),
        sample.conflicts(),
        sample.errors(),
        sample.wrongResponses(),
        latency.p50Micros(),
        latency.p99Micros(),
        latency.p999Micros(),
        latency.maxMicros(),
        cell(figures.heapUsedBytes()),
        cell(figures.residentBytes()),
        cell(figures.fileDescriptors()),
        cell(figures.openHandles()),
        cell(figures.sstBytes()),
        cell(figures.revision()));
  }

  private static String cell(@Nullable Long value) {
    return value == null ? "" : value.toString();
  }
}
