/** Gives the etcd API the access rules and limits of the HTTP API, and serves its JSON gateway. */
@NullMarked
package io.varve.web.etcd;

import org.jspecify.annotations.NullMarked;
