/** Runs a Varve server in a container, for integration tests of applications that use Varve. */
@org.jspecify.annotations.NullMarked
package io.varve.testcontainers;
