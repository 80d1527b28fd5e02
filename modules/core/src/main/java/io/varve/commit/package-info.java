/**
 * The path of a commit: it is ordered, appended to the log, and published to readers, in this
 * order. {@link io.varve.commit.CommitPipeline} is the entry point. This package does not depend on
 * transactions, or on where versions are stored.
 */
@NullMarked
package io.varve.commit;

import org.jspecify.annotations.NullMarked;
