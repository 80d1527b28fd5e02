/**
 * Compares Varve with other servers: at the level of their protocols ({@code servers}), and through
 * their Java libraries ({@code clients}).
 */
@NullMarked
package io.varve.bench.servers;

import org.jspecify.annotations.NullMarked;
