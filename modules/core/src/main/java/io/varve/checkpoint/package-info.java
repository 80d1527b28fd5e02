/**
 * Checkpoints: copies of the store in separate directories. They are created while the store runs,
 * verified without changes, and replace the store in a restore.
 */
@NullMarked
package io.varve.checkpoint;

import org.jspecify.annotations.NullMarked;
