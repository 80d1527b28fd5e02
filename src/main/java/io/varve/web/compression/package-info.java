/** Decompresses request bodies that have a {@code Content-Encoding}. */
@NullMarked
package io.varve.web.compression;

import org.jspecify.annotations.NullMarked;
