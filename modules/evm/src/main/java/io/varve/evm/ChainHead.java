package io.varve.evm;

import static io.varve.evm.ChainException.Kind.UNSUPPORTED;

import io.varve.evm.model.Fork;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.Word;
import java.util.Iterator;

/**
 * The fields of the newest block that are needed to build the next block. The row of the head also
 * stores the settings that must not change. Every read checks these settings, because a restore can
 * replace the chain at any time.
 *
 * @param timestamp seconds since 1970
 * @param offsetSeconds how far the time of a dev chain is ahead of the clock
 */
record ChainHead(long number, Word hash, long timestamp, long offsetSeconds) {
  /** The parent of the first block. */
  static final ChainHead NONE = new ChainHead(-1, Word.ZERO, 0, 0);

  /** The format version of the keys and values of a chain. */
  private static final int FORMAT = 1;

  byte[] encoded(ChainSettings settings) {
    return Rlp.list(
        Rlp.number(FORMAT),
        Rlp.number(settings.chainId()),
        Rlp.number(settings.dev() ? 1 : 0),
        Rlp.number(settings.stateRoot() ? 1 : 0),
        settings.fork().encoded(),
        Rlp.number(number),
        Rlp.word(hash),
        Rlp.number(timestamp),
        Rlp.number(offsetSeconds));
  }

  /** Reads a head. Throws UNSUPPORTED if the stored chain does not match {@code settings}. */
  static ChainHead decode(Rlp item, ChainSettings settings) {
    Iterator<Rlp> fields = item.items().iterator();
    long format = fields.next().asLong();
    if (format != FORMAT) {
      throw UNSUPPORTED.because(
          "The stored chain has format %d, but this version of Varve reads format %d.",
          format, FORMAT);
    }
    requireEqual("chain-id", fields.next().asLong(), settings.chainId());
    requireEqual("dev", fields.next().asLong() == 1, settings.dev());
    requireEqual("state-root", fields.next().asLong() == 1, settings.stateRoot());
    Fork fork = Fork.decode(fields.next());
    if (!settings.fork().isAtLeast(fork)) {
      requireEqual("fork", fork, settings.fork());
    }
    return new ChainHead(
        fields.next().asLong(),
        fields.next().asWord(),
        fields.next().asLong(),
        fields.next().asLong());
  }

  private static <T> void requireEqual(String setting, T stored, T wanted) {
    if (!stored.equals(wanted)) {
      throw UNSUPPORTED.because(
          "The stored chain has varve.evm.%s=%s, not %s. Set that value, or create a new chain with"
              + " another varve.evm.chain.",
          setting, stored, wanted);
    }
  }
}
