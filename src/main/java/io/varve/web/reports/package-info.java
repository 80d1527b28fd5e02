/** The reports in which running instances say which configuration they have. */
@NullMarked
package io.varve.web.reports;

import org.jspecify.annotations.NullMarked;
