/** Varve in Spring Boot 4: a client, transactions, locks and imported configuration. */
@org.jspecify.annotations.NullMarked
package io.varve.spring;
