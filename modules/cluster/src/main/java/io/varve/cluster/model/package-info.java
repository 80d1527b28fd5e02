/** The members, settings and states of a cluster, which all its other packages share. */
@NullMarked
package io.varve.cluster.model;

import org.jspecify.annotations.NullMarked;
