/**
 * Continuous backup to an object store or a directory, and recovery to a point in time. {@link
 * io.varve.backup.ContinuousBackup} writes, and {@link io.varve.backup.BackupLocation} reads.
 */
@NullMarked
package io.varve.backup;

import org.jspecify.annotations.NullMarked;
