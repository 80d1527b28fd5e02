package io.varve.evm;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.varve.evm.block.StateOverride;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The accounts of a dev chain. Their keys are public: they come from the mnemonic that Ethereum's
 * development tools share, by BIP-39 and BIP-32, on the path {@code m/44'/60'/0'/0/i}.
 */
public final class DevAccounts {
  /** The balance of each account in the first block, in wei: 10,000 ether. */
  static final BigInteger BALANCE = BigInteger.TEN.pow(22);

  /**
   * The deterministic deployment proxy, which tools expect at this address. It creates a contract
   * by CREATE2 from its input: a salt of 32 bytes, and the init code.
   */
  private static final String CREATE2_DEPLOYER = "0x4e59b44847b379578588920ca78fbf26c0b4956c";

  private static final String CREATE2_DEPLOYER_CODE =
      "7f"
          + "ff".repeat(31)
          + "e03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3";

  private static final String MNEMONIC =
      "test test test test test test test test test test test junk";
  private static final int COUNT = 20;
  private static final int HARDENED = 1 << 31;
  private static final SequencedMap<Address, BigInteger> KEYS = derive();

  private DevAccounts() {}

  /** Returns the private keys by address, in the order of their paths. */
  public static SequencedMap<Address, BigInteger> keys() {
    return KEYS;
  }

  /** Returns the accounts of the first block: the dev accounts and the CREATE2 deployer. */
  static Map<Address, StateOverride> genesis() {
    Map<Address, StateOverride> genesis = new HashMap<>();
    KEYS.keySet().forEach(address -> genesis.put(address, StateOverride.ofBalance(BALANCE)));
    genesis.put(
        Address.parse(CREATE2_DEPLOYER),
        StateOverride.ofContract(Data.parse(CREATE2_DEPLOYER_CODE)));
    return genesis;
  }

  private static SequencedMap<Address, BigInteger> derive() {
    try {
      PBEKeySpec phrase =
          new PBEKeySpec(MNEMONIC.toCharArray(), "mnemonic".getBytes(US_ASCII), 2048, 512);
      byte[] seed =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(phrase).getEncoded();
      ExtendedKey master =
          new ExtendedKey(BigInteger.ZERO, Data.wrap("Bitcoin seed".getBytes(US_ASCII)))
              .extend(seed);
      ExtendedKey parent =
          master.child(HARDENED | 44).child(HARDENED | 60).child(HARDENED).child(0);
      SequencedMap<Address, BigInteger> keys = new LinkedHashMap<>();
      for (int i = 0; i < COUNT; i++) {
        BigInteger key = parent.child(i).key();
        keys.put(Address.ofPublicKey(Secp256k1.publicKey(key)), key);
      }
      return Collections.unmodifiableSequencedMap(keys);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime lacks HMAC with SHA-512.", e);
    }
  }

  private record ExtendedKey(BigInteger key, Data chainCode) {
    ExtendedKey child(int index) throws GeneralSecurityException {
      ByteBuffer message = ByteBuffer.allocate(1 + Word.BYTES + Integer.BYTES);
      if ((index & HARDENED) != 0) {
        message.put((byte) 0).put(Word.of(key).toBytes());
      } else {
        byte[] point = Secp256k1.publicKey(key);
        message.put((byte) (2 + (point[point.length - 1] & 1))).put(point, 0, Word.BYTES);
      }
      message.putInt(index);
      return extend(message.array());
    }

    ExtendedKey extend(byte[] message) throws GeneralSecurityException {
      Mac mac = Mac.getInstance("HmacSHA512");
      mac.init(new SecretKeySpec(chainCode.array(), mac.getAlgorithm()));
      byte[] hash = mac.doFinal(message);
      return new ExtendedKey(
          new BigInteger(1, hash, 0, Word.BYTES).add(key).mod(Secp256k1.ORDER),
          Data.wrap(Arrays.copyOfRange(hash, Word.BYTES, hash.length)));
    }
  }
}
