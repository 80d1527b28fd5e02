/** The calls of operators: status, jobs, checkpoints, holds, mirrors and clusters. */
@NullMarked
package io.varve.web.admin;

import org.jspecify.annotations.NullMarked;
