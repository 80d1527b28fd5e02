/** The lab test that installs the chart on a real Kubernetes, and operates it under writes. */
@NullMarked
package io.varve.kubernetes;

import org.jspecify.annotations.NullMarked;
