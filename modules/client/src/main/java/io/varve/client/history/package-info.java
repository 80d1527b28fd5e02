/** The past of a store: versions, commits, differences, tags and reverts. */
@NullMarked
package io.varve.client.history;

import org.jspecify.annotations.NullMarked;
