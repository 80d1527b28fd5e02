/** The formats of times, and of import and export: NDJSON, CSV, and those of etcd and Consul. */
@NullMarked
package io.varve.cli.formats;

import org.jspecify.annotations.NullMarked;
