/** What the tests of all modules share. Nothing here is shipped. */
@NullMarked
package io.varve.testing;

import org.jspecify.annotations.NullMarked;
