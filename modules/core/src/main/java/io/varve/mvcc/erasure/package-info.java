/** The erasures that were ordered, and what each has removed. */
@NullMarked
package io.varve.mvcc.erasure;

import org.jspecify.annotations.NullMarked;
