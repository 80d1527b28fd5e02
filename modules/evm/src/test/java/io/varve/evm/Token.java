package io.varve.evm;

import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The ERC-20 token of {@code docs/examples/Token.sol}: its bytecode, and calls of it. */
public final class Token {
  /** The compiled contract in hexadecimal, relative to the root of the repository. */
  public static final Path BYTECODE = Path.of("docs", "examples", "Token.bin");

  /** The number of units, which all go to the account that deploys the token. */
  public static final long SUPPLY = 1_000_000_000_000L;

  /** A gas limit that suffices to deploy the token. */
  public static final long DEPLOY_GAS = 600_000;

  /** A gas limit that suffices for any transfer. */
  public static final long TRANSFER_GAS = 60_000;

  /** The first topic of the log of a transfer. The sender and the recipient follow. */
  public static final Word TRANSFER_TOPIC =
      Word.keccak("Transfer(address,address,uint256)".getBytes(StandardCharsets.US_ASCII));

  private static final int TRANSFER = 0xa9059cbb;
  private static final int BALANCE_OF = 0x70a08231;

  private Token() {}

  /** Returns the data of a transaction that deploys the token. */
  public static Data creation() {
    try {
      return Data.parse("0x" + Files.readString(BYTECODE).strip());
    } catch (IOException e) {
      throw new UncheckedIOException("Run this in the root of the repository.", e);
    }
  }

  /** Returns the data of a transfer, which reverts if the sender has less than {@code amount}. */
  public static Data transfer(Address to, long amount) {
    return call(TRANSFER, to.toWord(), Word.of(amount));
  }

  /** Returns the data of a call whose output is the balance of {@code owner}. */
  public static Data balanceOf(Address owner) {
    return call(BALANCE_OF, owner.toWord());
  }

  /** Returns the storage slot that holds the balance of {@code owner}. */
  public static Word balanceSlot(Address owner) {
    return Word.keccak(ByteBuffer.allocate(64).put(owner.toWord().toBytes()).array());
  }

  private static Data call(int selector, Word... arguments) {
    ByteBuffer data = ByteBuffer.allocate(Integer.BYTES + 32 * arguments.length).putInt(selector);
    for (Word argument : arguments) {
      data.put(argument.toBytes());
    }
    return Data.wrap(data.array());
  }
}
