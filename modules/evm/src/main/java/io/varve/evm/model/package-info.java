/**
 * The values of Ethereum and their encodings: words, addresses, transactions, headers. All are
 * immutable.
 */
@NullMarked
package io.varve.evm.model;

import org.jspecify.annotations.NullMarked;
