package io.varve.evm.crypto;

import static io.varve.evm.crypto.MalformedInputException.require;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BOOLEAN;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.varve.evm.crypto.NativeLibrary.Call;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.util.BigIntegers;

/**
 * G1 or G2 of {@link Bls12381}. An element of the base field is encoded in 64 bytes, a scalar in
 * 32, and the point at infinity as zeros. Thread-safe.
 */
public final class BlsGroup {
  /*
   * In blst, a coordinate is `degree` field elements in the order of EIP-2537. An affine point is two
   * coordinates, a projective one three, and zeros are the point at infinity in both forms. Every
   * segment that leaves this class is an affine point. Input never decides the size of a segment.
   */
  static final int FP_BYTES = 48;
  static final BigInteger ORDER =
      new BigInteger("73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001", 16);

  private static final int ENCODED_FP_BYTES = 64;
  private static final int PADDING_BYTES = ENCODED_FP_BYTES - FP_BYTES;
  private static final int SCALAR_BYTES = 32;
  private static final byte[] ENCODED_MODULUS =
      HexFormat.of()
          .parseHex(
              "00".repeat(PADDING_BYTES)
                  + "1a0111ea397fe69a4b1ba7b6434bacd764774b84f38512bf"
                  + "6730d2a0f6b0f6241eabfffeb153ffffb9feffffffffaaab");

  private final int degree;
  private final MemorySegment generator;
  private final Call decodeElement;
  private final Call encodeElement;
  private final Call uncompress;
  private final Call isOnCurve;
  private final Call isMember;
  private final Call isInfinity;
  private final Call fromAffine;
  private final Call toAffine;
  private final Call add;
  private final Call multiply;
  private final Call map;
  private final Call pippenger;
  private final Call pippengerScratchBytes;

  BlsGroup(NativeLibrary blst, int degree) {
    this.degree = degree;
    String prefix = "blst_p" + degree;
    generator = blst.constant("BLS12_381_G" + degree, 2L * degree * FP_BYTES);
    decodeElement = blst.procedure("blst_fp_from_bendian", ADDRESS, ADDRESS);
    encodeElement = blst.procedure("blst_bendian_from_fp", ADDRESS, ADDRESS);
    uncompress = blst.function(JAVA_INT, prefix + "_uncompress", ADDRESS, ADDRESS);
    isOnCurve = blst.function(JAVA_BOOLEAN, prefix + "_affine_on_curve", ADDRESS);
    isMember = blst.function(JAVA_BOOLEAN, prefix + "_affine_in_g" + degree, ADDRESS);
    isInfinity = blst.function(JAVA_BOOLEAN, prefix + "_affine_is_inf", ADDRESS);
    fromAffine = blst.procedure(prefix + "_from_affine", ADDRESS, ADDRESS);
    toAffine = blst.procedure(prefix + "_to_affine", ADDRESS, ADDRESS);
    add = blst.procedure(prefix + "_add_or_double_affine", ADDRESS, ADDRESS, ADDRESS);
    multiply = blst.procedure(prefix + "_mult", ADDRESS, ADDRESS, ADDRESS, JAVA_LONG);
    pippenger =
        blst.procedure(
            prefix + "s_mult_pippenger", ADDRESS, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG, ADDRESS);
    pippengerScratchBytes =
        blst.function(JAVA_LONG, prefix + "s_mult_pippenger_scratch_sizeof", JAVA_LONG);
    map = blst.procedure("blst_map_to_g" + degree, ADDRESS, ADDRESS, ADDRESS);
  }

  /**
   * Returns the sum of two points, which need not be in the subgroup.
   *
   * @throws MalformedInputException if the length is wrong, or a point is not on the curve
   */
  public byte[] add(byte[] input) throws MalformedInputException {
    require(input.length == 2 * pointBytes(), "The input is not two points.");
    ByteBuffer points = ByteBuffer.wrap(input);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment sum = allocate(arena, 3);
      fromAffine.run(sum, readPoint(arena, points));
      add.run(sum, sum, readPoint(arena, points));
      return encode(arena, affine(arena, sum));
    }
  }

  /**
   * Returns the sum of one or more products, each given as a point and a scalar.
   *
   * @param checkDeadline called before each point is checked
   * @throws MalformedInputException if the length is wrong, or a point is not in the subgroup
   */
  public byte[] sumOfProducts(byte[] input, Runnable checkDeadline) throws MalformedInputException {
    require(
        input.length > 0 && input.length % (pointBytes() + SCALAR_BYTES) == 0,
        "The input is not a list of points and scalars.");
    ByteBuffer products = ByteBuffer.wrap(input);
    try (Arena arena = Arena.ofConfined()) {
      List<MemorySegment> points = new ArrayList<>();
      List<MemorySegment> scalars = new ArrayList<>();
      while (products.hasRemaining()) {
        checkDeadline.run();
        MemorySegment point = readMember(arena, products);
        BigInteger scalar = new BigInteger(1, take(products, SCALAR_BYTES));
        if (!isInfinity(point)) {
          points.add(point);
          scalars.add(littleEndian(arena, scalar));
        }
      }
      return encode(
          arena, points.isEmpty() ? allocate(arena, 2) : sumByPippenger(arena, points, scalars));
    }
  }

  /**
   * Sums products with Pippenger's bucket method. There must be at least one point, and no point
   * may be infinity.
   */
  private MemorySegment sumByPippenger(
      Arena arena, List<MemorySegment> points, List<MemorySegment> scalars) {
    long count = points.size();
    MemorySegment sum = allocate(arena, 3);
    MemorySegment scratch = arena.allocate(pippengerScratchBytes.size(count), Long.BYTES);
    pippenger.run(
        sum,
        pointersTo(arena, points),
        count,
        pointersTo(arena, scalars),
        (long) ORDER.bitLength(),
        scratch);
    return affine(arena, sum);
  }

  private static MemorySegment pointersTo(Arena arena, List<MemorySegment> segments) {
    MemorySegment pointers = arena.allocate(ADDRESS, segments.size());
    for (int i = 0; i < segments.size(); i++) {
      pointers.setAtIndex(ADDRESS, i, segments.get(i));
    }
    return pointers;
  }

  private static MemorySegment littleEndian(Arena arena, BigInteger scalar) {
    byte[] bytes = BigIntegers.asUnsignedByteArray(SCALAR_BYTES, scalar.mod(ORDER));
    return arena.allocateFrom(JAVA_BYTE, org.bouncycastle.util.Arrays.reverse(bytes));
  }

  /**
   * Maps a field element into the subgroup: {@code map_to_curve} and {@code clear_cofactor} of RFC
   * 9380.
   *
   * @throws MalformedInputException if the input is not an element of this group's field
   */
  public byte[] map(byte[] input) throws MalformedInputException {
    require(input.length == degree * ENCODED_FP_BYTES, "The input is not one field element.");
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment point = allocate(arena, 3);
      map.run(point, readCoordinates(arena, ByteBuffer.wrap(input), 1), MemorySegment.NULL);
      return encode(arena, affine(arena, point));
    }
  }

  MemorySegment generator() {
    return generator;
  }

  boolean isInfinity(MemorySegment point) {
    return isInfinity.test(point);
  }

  /** Adds a multiple of a member of the subgroup to {@code sum}. The scalar may be negative. */
  void addProduct(MemorySegment sum, MemorySegment member, BigInteger scalar) {

    try (Arena arena = Arena.ofConfined()) {
      MemorySegment product = allocate(arena, 3);
      fromAffine.run(product, member);
      multiply.run(product, product, littleEndian(arena, scalar), (long) ORDER.bitLength());
      add.run(product, product, sum);
      toAffine.run(sum, product);
    }
  }

  /** Reads a member of the subgroup. */
  MemorySegment readMember(Arena arena, ByteBuffer input) throws MalformedInputException {
    return requireMember(readPoint(arena, input));
  }

  /** Reads a member of the subgroup in the compressed form of Zcash. */
  MemorySegment readCompressedMember(Arena arena, ByteBuffer input) throws MalformedInputException {
    MemorySegment point = allocate(arena, 2);
    MemorySegment compressed = arena.allocateFrom(JAVA_BYTE, take(input, degree * FP_BYTES));
    require(uncompress.status(point, compressed) == 0, "A compressed point is invalid.");
    return requireMember(point);
  }

  private MemorySegment requireMember(MemorySegment point) throws MalformedInputException {
    require(isMember.test(point), "A point is not in the subgroup.");
    return point;
  }

  private MemorySegment readPoint(Arena arena, ByteBuffer input) throws MalformedInputException {
    MemorySegment point = readCoordinates(arena, input, 2);
    require(isOnCurve.test(point), "A point is not on the curve.");
    return point;
  }

  private MemorySegment readCoordinates(Arena arena, ByteBuffer input, int count)
      throws MalformedInputException {
    MemorySegment coordinates = allocate(arena, count);
    for (long at = 0; at < coordinates.byteSize(); at += FP_BYTES) {
      byte[] element = take(input, ENCODED_FP_BYTES);
      require(
          Arrays.compareUnsigned(element, ENCODED_MODULUS) < 0, "A number is not in the field.");
      decodeElement.run(
          coordinates.asSlice(at), arena.allocateFrom(JAVA_BYTE, element).asSlice(PADDING_BYTES));
    }
    return coordinates;
  }

  private byte[] encode(Arena arena, MemorySegment point) {
    MemorySegment output = arena.allocate(pointBytes());
    for (long i = 0; i < 2L * degree; i++) {
      encodeElement.run(
          output.asSlice(i * ENCODED_FP_BYTES + PADDING_BYTES), point.asSlice(i * FP_BYTES));
    }
    return output.toArray(JAVA_BYTE);
  }

  private MemorySegment affine(Arena arena, MemorySegment projective) {
    MemorySegment point = allocate(arena, 2);
    toAffine.run(point, projective);
    return point;
  }

  private MemorySegment allocate(Arena arena, long coordinates) {
    return arena.allocate(coordinates * degree * FP_BYTES, Long.BYTES);
  }

  private int pointBytes() {
    return 2 * degree * ENCODED_FP_BYTES;
  }

  private static byte[] take(ByteBuffer input, int length) {
    byte[] bytes = new byte[length];
    input.get(bytes);
    return bytes;
  }
}
