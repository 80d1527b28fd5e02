package io.varve.feed;

/**
 * The statistics of a feed at one moment.
 *
 * @param behind number of watchers that have fallen behind their mailbox and read the log
 * @param oldestMs time of the oldest commit that a watcher lacks, in milliseconds since 1970; 0 if
 *     no watcher lacks one
 * @param waitingBytes bytes that wait in the heap for watchers
 */
public record FeedStats(int watchers, int behind, long oldestMs, long waitingBytes) {}
