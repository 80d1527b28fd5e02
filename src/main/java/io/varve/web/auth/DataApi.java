package io.varve.web.auth;

import io.swagger.v3.oas.annotations.tags.Tag;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;
import org.springframework.web.bind.annotation.RestController;

/**
 * Marks a controller whose methods authorize each of their operations on keys, as {@link
 * Requires.Permission#PER_OPERATION} demands.
 */
@RestController
@Requires(Requires.Permission.PER_OPERATION)
@Tag(name = "")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface DataApi {
  /** The tag of its operations in the OpenAPI document. */
  @AliasFor(annotation = Tag.class, attribute = "name")
  String value();

  /** The description of the tag, which one of its controllers gives. */
  @AliasFor(annotation = Tag.class)
  String description() default "";
}
