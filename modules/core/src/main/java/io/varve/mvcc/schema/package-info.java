/**
 * The rows of the versions of keys, and the tables that describe the store and its commits. Each
 * class documents the byte layout of its rows.
 */
@NullMarked
package io.varve.mvcc.schema;

import org.jspecify.annotations.NullMarked;
