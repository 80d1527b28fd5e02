/** Runs a Varve server in a child process, for the tests of Spring Boot applications. */
@org.jspecify.annotations.NullMarked
package io.varve.testserver;
