/** Reads and writes JSON and NDJSON, strictly and within the byte budget. */
@NullMarked
package io.varve.web.json;

import org.jspecify.annotations.NullMarked;
