/** Records and checks what the clients of etcd's API see: calls, watches and leases. */
@NullMarked
package io.varve.faults.histories.etcd;

import org.jspecify.annotations.NullMarked;
