package io.varve.web;

import io.varve.web.data.scan.TestFaults;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.ContextConfiguration;

/**
 * A test of the whole server, on a free port and an empty store.
 *
 * <p>Classes that add no settings use the {@link SharedServer}. Each of them starts with a new
 * store, but meters and other beans keep their state. A class that depends on that state gets a
 * server of its own by setting a property, such as {@code spring.application.name}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@SpringBootTest(
    webEnvironment = WebEnvironment.RANDOM_PORT,
    properties = {
      // It would say of every raw value that there is nothing to validate.
      "logging.level.com.atlassian.oai.validator=warn",
      // A flush or prune of a test would get JOB_RUNNING if it met a scheduled one.
      "varve.flush.interval=1d",
      "varve.prune.interval=1d"
    })
@ContextConfiguration(initializers = EmptyStore.class)
@Import(TestFaults.class)
public @interface VarveServer {}
