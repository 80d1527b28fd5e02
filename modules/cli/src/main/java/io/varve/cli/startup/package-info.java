/** The programs with which {@code packaging/varve} makes the JVM's AOT cache for commands. */
@NullMarked
package io.varve.cli.startup;

import org.jspecify.annotations.NullMarked;
