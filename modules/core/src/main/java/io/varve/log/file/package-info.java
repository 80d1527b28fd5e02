/** The files and directories of commit logs, behind interfaces that tests can replace. */
@NullMarked
package io.varve.log.file;

import org.jspecify.annotations.NullMarked;
