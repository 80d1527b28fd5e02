package io.varve.web.filter;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the filters that every request passes.
 *
 * @param loopbackOnly whether the host of a request must be a name of this machine, since nothing
 *     else keeps other hosts out
 * @param allowedOrigins sites whose pages may use the service from a browser
 * @param bodyTimeout how long the body of a request may take
 */
public record FilterSettings(
    boolean loopbackOnly, List<String> allowedOrigins, Duration bodyTimeout) {}
