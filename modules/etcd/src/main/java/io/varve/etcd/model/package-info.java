/** The types that all layers of the etcd API share: callers, errors and intervals of keys. */
@NullMarked
package io.varve.etcd.model;

import org.jspecify.annotations.NullMarked;
