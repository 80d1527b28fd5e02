/** The endpoint for bulk loads, which reads operations and reports commits as streams of lines. */
@NullMarked
package io.varve.web.data.bulk;

import org.jspecify.annotations.NullMarked;
