/**
 * The path of a commit: it is ordered, appended to the log, and published to readers, in this
 * order. {@link io.varve.commit.CommitPipeline} is the entry point. Knows neither transactions nor
 * where versions are kept.
 */
@NullMarked
package io.varve.commit;

import org.jspecify.annotations.NullMarked;
