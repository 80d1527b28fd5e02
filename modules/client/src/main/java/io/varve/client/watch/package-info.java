/** Streams of commits, and the caches that these streams keep up to date. */
@NullMarked
package io.varve.client.watch;

import org.jspecify.annotations.NullMarked;
