/**
 * The Java client for Varve's HTTP API. The client does not depend on any class of the server.
 * Besides the JDK, it needs only Jackson and Apache HttpClient.
 *
 * <p>Start with {@link io.varve.client.VarveClient}. This package has what every service needs:
 * keys, values, transactions and errors. The history, watches, locks, queues and administration
 * have packages of their own.
 *
 * <p>The name of a type begins with {@code Varve} if it would otherwise be a single word, such as
 * {@code Value} or {@code Lock}, because Spring and the JDK have many types with such names.
 */
@NullMarked
package io.varve.client;

import org.jspecify.annotations.NullMarked;
