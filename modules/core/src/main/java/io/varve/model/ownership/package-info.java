/** Key ranges that only their owner may write, and how a revert treats their keys. */
@NullMarked
package io.varve.model.ownership;

import org.jspecify.annotations.NullMarked;
