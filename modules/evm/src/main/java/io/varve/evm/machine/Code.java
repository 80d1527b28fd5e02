package io.varve.evm.machine;

import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The code of a contract, with its hash and its jump destinations. Both are computed on first use
 * and stored, so instances are worth caching. The destinations take one bit for each byte.
 * Thread-safe.
 */
public final class Code {
  /** The code of an account that has none. */
  public static final Code EMPTY = of(Account.NO_CODE, new byte[0]);

  /** The longest code that can be deployed (EIP-170). */
  public static final int MAX_BYTES = 24_576;

  /** The longest code that can run to create a contract (EIP-3860). */
  static final int MAX_INIT_BYTES = 2 * MAX_BYTES;

  private static final byte[] DELEGATION = {(byte) 0xef, 1, 0};
  private static final int DELEGATION_BYTES = 23;

  private final byte[] bytes;

  // These need no lock: threads that race compute equal values.
  private volatile @Nullable Word hash;
  private volatile long @Nullable [] destinations;

  private Code(@Nullable Word hash, byte[] bytes) {
    this.hash = hash;
    this.bytes = bytes;
  }

  /** Wraps {@code bytes}, which the caller must not change afterwards. */
  public static Code of(byte[] bytes) {
    return new Code(null, bytes);
  }

  /** Wraps {@code bytes}, whose hash is known. The caller must not change them afterwards. */
  public static Code of(Word hash, byte[] bytes) {
    return new Code(hash, bytes);
  }

  /** Returns the code of an account that runs the code of {@code target} (EIP-7702). */
  static Code delegatingTo(Address target) {
    return of(ByteBuffer.allocate(DELEGATION_BYTES).put(DELEGATION).put(target.toBytes()).array());
  }

  /** Returns the bytes, which the caller must not change. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the Keccak-256 hash of the bytes. */
  public Word hash() {
    Word known = hash;
    if (known == null) {
      known = Word.keccak(bytes);
      hash = known;
    }
    return known;
  }

  /** Returns the account to which this code delegates (EIP-7702), or null for ordinary code. */
  public @Nullable Address delegate() {
    int prefix = DELEGATION.length;
    return bytes.length == DELEGATION_BYTES
            && Arrays.equals(bytes, 0, prefix, DELEGATION, 0, prefix)
        ? Address.of(Arrays.copyOfRange(bytes, prefix, DELEGATION_BYTES))
        : null;
  }

  /** Returns a set with a bit for each JUMPDEST that is not the data of a PUSH. */
  long[] destinations() {
    long[] known = destinations;
    if (known == null) {
      known = findDestinations();
      destinations = known;
    }
    return known;
  }

  private long[] findDestinations() {
    long[] bits = new long[Math.ceilDiv(bytes.length, Long.SIZE)];
    int pc = 0;
    while (pc < bytes.length) {
      byte opcode = bytes[pc];
      if (opcode == Opcodes.JUMPDEST) {
        bits[pc >>> 6] |= 1L << pc;
      } else if (opcode > Opcodes.PUSH0) { // PUSH32 is the greatest signed byte
        pc += opcode - Opcodes.PUSH0;
      }
      pc++;
    }
    return bits;
  }
}
