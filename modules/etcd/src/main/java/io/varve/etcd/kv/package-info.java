/** What the calls for keys and leases mean. Knows no transport, and no other node. */
@NullMarked
package io.varve.etcd.kv;

import org.jspecify.annotations.NullMarked;
