/** Administration of a server or a cluster, from {@link io.varve.client.VarveClient#admin}. */
@NullMarked
package io.varve.client.admin;

import org.jspecify.annotations.NullMarked;
