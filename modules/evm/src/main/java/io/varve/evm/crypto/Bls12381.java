package io.varve.evm.crypto;

import static io.varve.evm.crypto.MalformedInputException.require;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BOOLEAN;

import io.varve.evm.crypto.NativeLibrary.Call;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The curve BLS12-381 in the encoding of EIP-2537, computed by Supranational's blst. This class
 * calls the C interface of blst, because its Java binding lacks the maps from a field element.
 * Thread-safe.
 *
 * <p>Every operation throws {@link MissingLibraryException} unless {@link #isAvailable}.
 */
public final class Bls12381 {
  /** The size of a point of G1 followed by a point of G2. */
  public static final int PAIR_BYTES = 384;

  private static final int FP12_BYTES = 12 * BlsGroup.FP_BYTES;
  private static final @Nullable Bls12381 INSTANCE = load();

  private final BlsGroup g1;
  private final BlsGroup g2;
  private final Call millerLoop;
  private final Call multiply;
  private final Call finalExponentiation;
  private final Call isOne;

  private Bls12381(NativeLibrary blst) {
    g1 = new BlsGroup(blst, 1);
    g2 = new BlsGroup(blst, 2);
    millerLoop = blst.procedure("blst_miller_loop", ADDRESS, ADDRESS, ADDRESS);
    multiply = blst.procedure("blst_fp12_mul", ADDRESS, ADDRESS, ADDRESS);
    finalExponentiation = blst.procedure("blst_final_exp", ADDRESS, ADDRESS);
    isOne = blst.function(JAVA_BOOLEAN, "blst_fp12_is_one", ADDRESS);
  }

  private static @Nullable Bls12381 load() {
    NativeLibrary blst =
        NativeLibrary.load(
            Map.of(
                "Linux/amd64", "/supranational/blst/Linux/amd64/libblst.so",
                "Linux/aarch64", "/supranational/blst/Linux/aarch64/libblst.so",
                "Mac OS X/x86_64", "/supranational/blst/Mac/x86_64/libblst.dylib",
                "Mac OS X/aarch64", "/supranational/blst/Mac/aarch64/libblst.dylib"));
    return blst == null ? null : new Bls12381(blst);
  }

  /**
   * Whether blst could be loaded. It is shipped for Linux with glibc and macOS, on x86-64 and
   * ARM64.
   */
  public static boolean isAvailable() {
    return INSTANCE != null;
  }

  /** Returns the group over the base field; a point has 128 bytes. */
  public static BlsGroup g1() {
    return instance().g1;
  }

  /** Returns the group over the quadratic extension; a point has 256 bytes. */
  public static BlsGroup g2() {
    return instance().g2;
  }

  /**
   * Whether the product of the pairings of one or more pairs is one.
   *
   * @param checkDeadline called before each pair
   * @throws MalformedInputException if the length is wrong, or a point is not in its subgroup
   */
  public static boolean pairsToOne(byte[] input, Runnable checkDeadline)
      throws MalformedInputException {
    require(
        input.length > 0 && input.length % PAIR_BYTES == 0, "The input is not a list of pairs.");
    ByteBuffer pairs = ByteBuffer.wrap(input);
    try (Arena arena = Arena.ofConfined()) {
      Product product = newProduct(arena);
      while (pairs.hasRemaining()) {
        checkDeadline.run();
        product.include(g1().readMember(arena, pairs), g2().readMember(arena, pairs));
      }
      return product.isOne();
    }
  }

  static Product newProduct(Arena arena) {
    return instance().new Product(arena);
  }

  private static Bls12381 instance() {
    if (INSTANCE == null) {
      throw new MissingLibraryException(
          "The precompiles 0x0a to 0x11 need the library blst, which cannot be loaded here.");
    }
    return INSTANCE;
  }

  /** A product of pairings, confined to the thread of its arena. */
  final class Product {
    private final MemorySegment value;
    private final MemorySegment scratch;
    private boolean empty = true;

    private Product(Arena arena) {
      value = arena.allocate(FP12_BYTES, Long.BYTES);
      scratch = arena.allocate(FP12_BYTES, Long.BYTES);
    }

    void include(MemorySegment inG1, MemorySegment inG2) {
      if (g1.isInfinity(inG1) || g2.isInfinity(inG2)) {
        return;
      }
      if (empty) {
        millerLoop.run(value, inG2, inG1);
        empty = false;
      } else {
        millerLoop.run(scratch, inG2, inG1);
        multiply.run(value, value, scratch);
      }
    }

    boolean isOne() {
      if (empty) {
        return true;
      }
      finalExponentiation.run(scratch, value);
      return isOne.test(scratch);
    }
  }
}
