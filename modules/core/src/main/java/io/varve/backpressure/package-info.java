/**
 * Decides which writes are admitted. Rules derive a policy from the free disk space and the state
 * of the storage engine, and each commit consults that policy. {@link
 * io.varve.backpressure.WriteAdmission} is the entry point. Limits on the number of requests are in
 * {@code io.varve.web.limits}.
 */
@NullMarked
package io.varve.backpressure;

import org.jspecify.annotations.NullMarked;
