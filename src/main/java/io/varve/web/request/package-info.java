/** A request as the filters and controllers see it: its caller, its query and its byte budget. */
@NullMarked
package io.varve.web.request;

import org.jspecify.annotations.NullMarked;
