package io.varve.testserver;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Connects a Spring Boot test to a real Varve server, in place of {@code varve.client.url}. The
 * server runs in a child process, with an empty temporary store and on a free port of the loopback
 * interface. Tests that share an application context share the server, which ends with that context
 * or with the JVM.
 *
 * <p>The server needs Java 25. If the tests run on an older Java, set the property {@code
 * varve.test.java-home}, or the variable {@code VARVE_TEST_JAVA_HOME}, to the directory of Java 25.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Import(TestServer.class)
public @interface WithVarveServer {}
