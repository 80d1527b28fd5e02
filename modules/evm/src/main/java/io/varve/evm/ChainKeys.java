package io.varve.evm;

import io.varve.evm.block.Receipt;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a chain. Each is the prefix of the chain, a letter, and the fields below.
 *
 * <pre>
 * a address          account             n                 head
 * s address slot     value of a slot     b number          block
 * c hash             code                h hash            number of a block
 * m path             node of a trie      r position        transaction with its receipt
 * p address nonce    waiting transaction t hash            key r or p of a transaction
 * q                  size of the mempool l term position   entry of the log index
 * o                  next-block settings d m               mining mode
 * d i [address]      impersonation       d s id            snapshot
 * </pre>
 *
 * <p>A slot or a number is encoded as a length byte followed by its bytes without leading zeros.
 * This encoding sorts by value, and avoids most zero bytes, which take two bytes each in the
 * store's files.
 */
record ChainKeys(Key prefix) {
  /** The bits of a position that hold the index of a transaction in its block. */
  private static final int INDEX_BITS = 16;

  static final int MAX_TRANSACTIONS = 1 << INDEX_BITS;

  /** Returns the position of a transaction: a number that sorts in the order of the chain. */
  static long position(long block, int index) {
    return (block << INDEX_BITS) | index;
  }

  static long position(Receipt receipt) {
    return position(receipt.blockNumber(), receipt.index());
  }

  KeyRange all() {
    return KeyRange.prefix(prefix);
  }

  Key account(Address address) {
    return key('a', address.toBytes());
  }

  Key storage(Address address) {
    return key('s', address.toBytes());
  }

  Key slot(Address address, Word slot) {
    return numbered(storage(address), slot);
  }

  Key code(Word hash) {
    return key('c', hash.toBytes());
  }

  Key trieNode(byte[] path) {
    return key('m', path);
  }

  Key head() {
    return key('n');
  }

  Key block(long number) {
    return numbered(key('b'), Word.of(number));
  }

  Key blockNumber(Word hash) {
    return key('h', hash.toBytes());
  }

  Key receipts() {
    return key('r');
  }

  Key receipt(long position) {
    return numbered(receipts(), Word.of(position));
  }

  Key location(Word transaction) {
    return key('t', transaction.toBytes());
  }

  Key mempool() {
    return key('p');
  }

  Key waiting(Address sender, long nonce) {
    return numbered(key('p', sender.toBytes()), Word.of(nonce));
  }

  Key mempoolSize() {
    return key('q');
  }

  Key nextBlockSettings() {
    return key('o');
  }

  /** Returns the prefix of the dev chain's keys that a revert to a snapshot leaves unchanged. */
  Key controls() {
    return key('d');
  }

  Key miningMode() {
    return key('d', (byte) 'm');
  }

  /** Returns the key that marks an account as impersonated. Null stands for all accounts. */
  Key impersonated(@Nullable Address account) {
    return join(controls(), 'i', account == null ? new byte[0] : account.toBytes());
  }

  Key snapshots() {
    return key('d', (byte) 's');
  }

  Key snapshot(long id) {
    return numbered(snapshots(), Word.of(id));
  }

  Key logTerm(byte[] term) {
    return key('l', term);
  }

  /** Returns a key without the chain's prefix, which is the form in which values refer to keys. */
  byte[] relative(Key key) {
    return Arrays.copyOfRange(key.array(), prefix.length(), key.length());
  }

  Key resolve(byte[] relative) {
    return join(prefix, relative[0], Arrays.copyOfRange(relative, 1, relative.length));
  }

  static Key numbered(Key start, Word number) {
    byte[] digits = number.toMinimalBytes();
    return join(start, digits.length, digits);
  }

  /** Returns the number that {@link #numbered} has put after {@code start}. */
  static Word numberAfter(Key start, Key key) {
    return Word.of(Arrays.copyOfRange(key.array(), start.length() + 1, key.length()));
  }

  private Key key(char letter, byte... fields) {
    return join(prefix, letter, fields);
  }

  private static Key join(Key start, int middle, byte[] end) {
    byte[] key = Arrays.copyOf(start.array(), start.length() + 1 + end.length);
    key[start.length()] = (byte) middle;
    System.arraycopy(end, 0, key, start.length() + 1, end.length);
    return Key.wrap(key);
  }
}
