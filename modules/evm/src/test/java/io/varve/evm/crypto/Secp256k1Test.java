package io.varve.evm.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.evm.crypto.Secp256k1.Signature;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.bouncycastle.util.BigIntegers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class Secp256k1Test {
  private final Random random = new Random(256);

  @Test
  @EnabledOnOs(OS.LINUX)
  void library_isLoaded() {
    assertThat(NativeSecp256k1.INSTANCE).isNotNull();
  }

  @Test
  void library_thatIsMissing_isAbsent() {
    String platform = System.getProperty("os.name") + '/' + System.getProperty("os.arch");
    assertThat(NativeLibrary.load(Map.of())).isNull();
    assertThat(NativeLibrary.load(Map.of(platform, "/missing.so"))).isNull();
  }

  @Test
  void recover_findsTheSigner() {
    for (int i = 0; i < 20; i++) {
      BigInteger key = new BigInteger(255, random);
      byte[] hash = Keccak.hash(key.toByteArray());
      assertThat(Secp256k1.recover(hash, Secp256k1.sign(hash, key)))
          .isEqualTo(Secp256k1.publicKey(key));
    }
  }

  @Test
  void recover_ofAnySignature_equalsBouncyCastle() {
    for (int i = Integer.getInteger("varve.fuzz.inputs", 300); i > 0; i--) {
      // Hashes range from zero to above the order.
      byte[] hash =
          BigIntegers.asUnsignedByteArray(32, scalar().add(BigInteger.valueOf(i % 4 - 1)));
      Signature signature = new Signature(random.nextInt(2), scalar(), scalar());
      assertThat(Secp256k1.recover(hash, signature))
          .isEqualTo(Secp256k1.recoverInJava(hash, signature));
    }
  }

  @Test
  void recover_outOfRange_findsNoKey() {
    BigInteger one = BigInteger.ONE;
    assertThat(Secp256k1.recover(new byte[32], new Signature(0, one, one))).isNotNull();
    for (int parity : new int[] {-1, 2, 4, 27}) {
      assertThat(Secp256k1.recover(new byte[32], new Signature(parity, one, one))).isNull();
    }
    for (BigInteger bad :
        List.of(BigInteger.ZERO, one.negate(), Secp256k1.ORDER, one.shiftLeft(256))) {
      assertThat(Secp256k1.recover(new byte[32], new Signature(0, bad, one))).isNull();
      assertThat(Secp256k1.recover(new byte[32], new Signature(0, one, bad))).isNull();
    }
    assertThatThrownBy(() -> Secp256k1.recover(new byte[31], new Signature(0, one, one)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private BigInteger scalar() {
    BigInteger number = new BigInteger(random.nextBoolean() ? 255 : 2, random).add(BigInteger.ONE);
    return random.nextBoolean() ? number : Secp256k1.ORDER.subtract(number);
  }
}
