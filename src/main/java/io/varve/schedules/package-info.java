/** The {@code @Scheduled} methods that start the jobs of the store at their intervals. */
@NullMarked
package io.varve.schedules;

import org.jspecify.annotations.NullMarked;
