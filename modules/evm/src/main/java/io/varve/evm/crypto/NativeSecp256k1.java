package io.varve.evm.crypto;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.varve.evm.crypto.NativeLibrary.Call;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import org.bouncycastle.util.BigIntegers;
import org.jspecify.annotations.Nullable;

/**
 * Recovers public keys with Bitcoin Core's libsecp256k1, as built by ACINQ. This class calls the
 * library's C interface, because ACINQ's own binding needs the Kotlin runtime. Thread-safe.
 */
final class NativeSecp256k1 {
  private static final String RESOURCES = "/fr/acinq/secp256k1/jni/native/";
  private static final int UNCOMPRESSED = 2;

  /** The instance, or null if the library cannot be loaded. */
  static final @Nullable NativeSecp256k1 INSTANCE = load();

  private final MemorySegment context;
  private final Call parse;
  private final Call recover;
  private final Call serialize;

  private NativeSecp256k1(NativeLibrary library) {
    context = library.constant("secp256k1_context_static", ADDRESS.byteSize()).get(ADDRESS, 0);
    parse =
        library.function(
            JAVA_INT,
            "secp256k1_ecdsa_recoverable_signature_parse_compact",
            ADDRESS,
            ADDRESS,
            ADDRESS,
            JAVA_INT);
    recover =
        library.function(JAVA_INT, "secp256k1_ecdsa_recover", ADDRESS, ADDRESS, ADDRESS, ADDRESS);
    serialize =
        library.function(
            JAVA_INT,
            "secp256k1_ec_pubkey_serialize",
            ADDRESS,
            ADDRESS,
            ADDRESS,
            ADDRESS,
            JAVA_INT);
  }

  private static @Nullable NativeSecp256k1 load() {
    NativeLibrary library =
        NativeLibrary.load(
            Map.of(
                "Linux/amd64", RESOURCES + "linux-x86_64/libsecp256k1-jni.so",
                "Linux/aarch64", RESOURCES + "linux-aarch64/libsecp256k1-jni.so"));
    return library == null ? null : new NativeSecp256k1(library);
  }

  /**
   * Recovers a public key. The caller must check the size of the hash and the parity, because the
   * library aborts the process on an illegal argument.
   */
  byte @Nullable [] recover(byte[] hash, Secp256k1.Signature signature) {
    byte[] compact = new byte[64];
    BigIntegers.asUnsignedByteArray(signature.r(), compact, 0, 32);
    BigIntegers.asUnsignedByteArray(signature.s(), compact, 32, 32);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment parsed = arena.allocate(65);
      MemorySegment key = arena.allocate(64);
      MemorySegment encoded = arena.allocate(65);
      MemorySegment encodedBytes = arena.allocateFrom(JAVA_LONG, encoded.byteSize());
      boolean recovered =
          parse.status(context, parsed, arena.allocateFrom(JAVA_BYTE, compact), signature.yParity())
                  == 1
              && recover.status(context, key, parsed, arena.allocateFrom(JAVA_BYTE, hash)) == 1
              && serialize.status(context, encoded, encodedBytes, key, UNCOMPRESSED) == 1;
      return recovered ? encoded.asSlice(1).toArray(JAVA_BYTE) : null;
    }
  }
}
