/** Archives: a checkpoint as one tar file, which is written and read as a stream. */
@NullMarked
package io.varve.backup.archive;

import org.jspecify.annotations.NullMarked;
