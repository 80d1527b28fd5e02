/**
 * The rows that a store writes to its two column families: versions of keys, and the tables of
 * {@code meta}. Each class documents the byte layout of its rows.
 */
@NullMarked
package io.varve.mvcc.schema;

import org.jspecify.annotations.NullMarked;
