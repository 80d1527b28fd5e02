/**
 * Setup of the process: its memory, signals and exit status, and the carriers of its virtual
 * threads.
 */
@NullMarked
package io.varve.runtime;

import org.jspecify.annotations.NullMarked;
