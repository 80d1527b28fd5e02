/** The protocol of a watch stream. Knows no transport. */
@NullMarked
package io.varve.etcd.watch;

import org.jspecify.annotations.NullMarked;
