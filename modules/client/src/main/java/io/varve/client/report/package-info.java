/** The reports in which instances of an application say which configuration they have. */
@NullMarked
package io.varve.client.report;

import org.jspecify.annotations.NullMarked;
