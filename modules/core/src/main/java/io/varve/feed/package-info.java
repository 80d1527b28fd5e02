/** The change feed, which delivers each new commit to the watchers of its keys. */
@NullMarked
package io.varve.feed;

import org.jspecify.annotations.NullMarked;
