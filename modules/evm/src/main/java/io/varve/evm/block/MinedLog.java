package io.varve.evm.block;

import io.varve.evm.model.Log;
import io.varve.evm.model.Word;

/** A log with its place in the chain; {@code logIndex} counts within the block. */
public record MinedLog(
    Log log,
    long blockNumber,
    Word blockHash,
    long blockTimestamp,
    Word transactionHash,
    int transactionIndex,
    int logIndex) {}
