/**
 * Admission of writes: the rules, by the free disk space and the state of the engine, and the
 * policy that each commit asks for. {@link io.varve.backpressure.WriteAdmission} is the entry
 * point. Limits on the number of requests are in {@code io.varve.web.limits}.
 */
@NullMarked
package io.varve.backpressure;

import org.jspecify.annotations.NullMarked;
