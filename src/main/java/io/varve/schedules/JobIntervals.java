package io.varve.schedules;

import java.time.Duration;

/** The time between two scheduled runs of each job. */
public record JobIntervals(Duration flush, Duration prune, Duration expire, Duration monitor) {}
