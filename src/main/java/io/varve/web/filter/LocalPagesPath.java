package io.varve.web.filter;

/**
 * A path that pages on localhost may use from a browser, whatever their port. If there is a bean of
 * this type, the CORS policy allows the path in addition to the origins in the settings.
 */
public record LocalPagesPath(String path) {}
