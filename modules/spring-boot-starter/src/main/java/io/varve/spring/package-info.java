/** Varve in Spring Boot 3.5 and 4: a client, transactions and locks. */
@org.jspecify.annotations.NullMarked
package io.varve.spring;
