package io.varve.web.filter;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the filters that every request passes.
 *
 * @param hosts the names by which clients may call the service
 * @param allowedOrigins sites whose pages may use the service from a browser
 * @param bodyTimeout how long the body of a request may take
 */
public record FilterSettings(
    AllowedHosts hosts, List<String> allowedOrigins, Duration bodyTimeout) {}
