/** Varve in a container, for tests of the programs that use it. */
@org.jspecify.annotations.NullMarked
package io.varve.testcontainers;
