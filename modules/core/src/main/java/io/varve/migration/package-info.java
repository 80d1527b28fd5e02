/**
 * Brings what an earlier release has stored into today's form. A step finds out from the store's
 * rows whether it has work to do, so the next start resumes a step that was interrupted.
 */
@NullMarked
package io.varve.migration;

import org.jspecify.annotations.NullMarked;
