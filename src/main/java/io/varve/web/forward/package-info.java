/**
 * Routes each request to a node of the cluster that can serve it, and forwards it to the leader.
 */
@NullMarked
package io.varve.web.forward;

import org.jspecify.annotations.NullMarked;
