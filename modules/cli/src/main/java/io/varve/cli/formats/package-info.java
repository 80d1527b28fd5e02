/**
 * Reads and writes the formats of import and export: NDJSON, CSV, and the dump formats of etcd and
 * Consul.
 */
@NullMarked
package io.varve.cli.formats;

import org.jspecify.annotations.NullMarked;
