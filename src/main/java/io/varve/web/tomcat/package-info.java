/** Configures Tomcat: its connectors, its valves and the management port. */
@NullMarked
package io.varve.web.tomcat;

import org.jspecify.annotations.NullMarked;
