package io.varve.client.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a member that is public only because another package of the client needs it. Such a member
 * is not part of the API: Javadoc hides it, and japicmp does not guard it. Such members suppress
 * {@code InvalidBlockTag}, because Error Prone does not know the Javadoc tag that hides them.
 */
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.CONSTRUCTOR, ElementType.METHOD})
public @interface Internal {}
