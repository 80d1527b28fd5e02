/**
 * Routes a request to its controller method, after the checks that the method declares. Data calls
 * are found by a lookup, all other calls by Spring MVC.
 */
@NullMarked
package io.varve.web.routing;

import org.jspecify.annotations.NullMarked;
