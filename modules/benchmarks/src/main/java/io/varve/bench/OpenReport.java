package io.varve.bench;

import io.varve.bench.measure.MachineInfo;
import io.varve.bench.worker.OpeningTime;
import java.util.List;

/**
 * The file that {@code open} writes.
 *
 * @param records commits in the log
 * @param unflushed opening a store that has to replay all of them
 * @param flushed opening one that has to replay none
 */
record OpenReport(
    String date,
    String commandLine,
    MachineInfo machine,
    List<String> jvmOptions,
    int records,
    List<OpeningTime> unflushed,
    List<OpeningTime> flushed) {}
