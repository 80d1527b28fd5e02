/** A {@link io.varve.client.VarveClient} as a bean of Spring Boot 4. */
@org.jspecify.annotations.NullMarked
package io.varve.spring;
