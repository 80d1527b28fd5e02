/**
 * Integrates Varve with Spring Boot 3.5 and 4. This package provides an auto-configured client,
 * transaction management and distributed locks.
 */
@org.jspecify.annotations.NullMarked
package io.varve.spring;
