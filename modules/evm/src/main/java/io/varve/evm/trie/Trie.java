package io.varve.evm.trie;

import static io.varve.evm.trie.Node.NONE;
import static io.varve.evm.trie.Node.RADIX;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.model.Data;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.Word;
import io.varve.evm.trie.Node.Branch;
import io.varve.evm.trie.Node.Extension;
import io.varve.evm.trie.Node.Leaf;
import io.varve.evm.trie.Node.None;
import io.varve.evm.trie.Node.Unread;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Merkle-Patricia trie, as appendix D of the Yellow Paper defines it. The static methods are
 * thread-safe; an instance serves one update on one thread.
 */
public final class Trie {

  /*
   * A node is stored at its path: the nibbles from the root down to it. A change reads the nodes on
   * the way to its key and leaves all others unread. An unread node never moves, because splitting
   * or merging its ancestors does not change the nibbles that lead to it. So the commit has to
   * encode only the nodes in memory, each of them once, and a stored node is obsolete exactly if a
   * change opened it and no node is at its path afterward.
   */

  /**
   * A node that is shorter than this size is embedded in its parent instead of being hashed and
   * stored.
   */
  private static final int HASH_BYTES = 32;

  private static final HexFormat HEX = HexFormat.of();
  private static final byte[] NOTHING = Rlp.bytes(new byte[0]);

  private final Function<String, byte @Nullable []> stored;
  private final Map<String, byte[]> opened = new HashMap<>();
  private Node root;

  /** Opens the trie whose nodes {@code stored} returns by path. */
  Trie(Function<String, byte @Nullable []> stored) {
    this.stored = stored;
    byte[] top = stored.apply("");
    if (top != null) {
      opened.put("", top);
    }
    root = top == null ? NONE : Node.decode(Rlp.decode(top));
  }

  static Trie empty() {
    return new Trie(_ -> null);
  }

  /** Returns the root hash of a block's transactions or receipts: each is keyed by its index. */
  public static Word orderedRoot(List<byte[]> items) {
    Trie trie = empty();
    for (int i = 0; i < items.size(); i++) {
      trie.put(Rlp.number(i), Data.wrap(items.get(i)));
    }
    return trie.commit((_, _) -> {}, _ -> {});
  }

  /** Returns the value of {@code key}, empty if none. Reads the nodes from the root downward. */
  Data get(byte[] key) {
    return get(root, HEX.formatHex(key), 0);
  }

  private Data get(Node node, String key, int depth) {
    return switch (node) {
      case None _ -> Data.EMPTY;
      case Unread _ -> get(Node.decode(Rlp.decode(read(key.substring(0, depth)))), key, depth);
      case Leaf(String nibbles, Data value) ->
          key.substring(depth).equals(nibbles) ? value : Data.EMPTY;
      case Extension(String nibbles, Node child) ->
          key.startsWith(nibbles, depth) ? get(child, key, depth + nibbles.length()) : Data.EMPTY;
      case Branch(List<Node> children, Data value) ->
          depth == key.length() ? value : get(children.get(nibble(key, depth)), key, depth + 1);
    };
  }

  /** Sets the value of {@code key}. An empty value removes the key. */
  void put(byte[] key, Data value) {
    root = put(root, HEX.formatHex(key), 0, value);
  }

  private Node put(Node node, String key, int depth, Data value) {
    boolean removes = value.length() == 0;
    return switch (node) {
      case Unread _ -> put(open(key.substring(0, depth)), key, depth, value);
      case None _ -> removes ? NONE : new Leaf(key.substring(depth), value);
      case Leaf(String nibbles, _) when key.substring(depth).equals(nibbles) ->
          put(NONE, key, depth, value);
      case Extension(String nibbles, Node child) when key.startsWith(nibbles, depth) ->
          below(nibbles, put(child, key, depth + nibbles.length(), value));
      case Leaf(String nibbles, Data old) ->
          removes ? node : put(split(nibbles, new Leaf("", old), key, depth), key, depth, value);
      case Extension(String nibbles, Node child) ->
          removes ? node : put(split(nibbles, child, key, depth), key, depth, value);
      case Branch branch -> {
        Branch changed = putIntoBranch(branch, key, depth, value);
        yield removes ? collapse(changed, key.substring(0, depth)) : changed;
      }
    };
  }

  private Branch putIntoBranch(Branch branch, String key, int depth, Data value) {
    List<Node> children = branch.children();
    if (depth == key.length()) {
      return new Branch(children, value);
    }
    int nibble = nibble(key, depth);
    children.set(nibble, put(children.get(nibble), key, depth + 1, value));
    return branch;
  }

  /**
   * Inserts a branch where {@code key} diverges from the {@code nibbles} that lead to {@code end}.
   */
  private static Node split(String nibbles, Node end, String key, int depth) {
    int shared = 0;
    while (nibbles.regionMatches(shared, key, depth + shared, 1)) {
      shared++;
    }
    Branch branch = Branch.empty();
    if (shared == nibbles.length() && end instanceof Leaf leaf) {
      return below(nibbles, new Branch(branch.children(), leaf.value()));
    }
    branch.children().set(nibble(nibbles, shared), below(nibbles.substring(shared + 1), end));
    return below(nibbles.substring(0, shared), branch);
  }

  /** Replaces a branch that has only one entry left with that entry. */
  private Node collapse(Branch branch, String path) {
    int only = -1;
    for (int i = 0; i < RADIX; i++) {
      if (!(branch.children().get(i) instanceof None)) {
        if (only >= 0 || branch.value().length() > 0) {
          return branch;
        }
        only = i;
      }
    }
    if (only < 0) {
      return new Leaf("", branch.value());
    }
    String digit = Integer.toHexString(only);
    Node child = branch.children().get(only);
    return below(digit, child instanceof Unread ? open(path + digit) : child);
  }

  /** Puts {@code nibbles} before {@code node}. An unread node must be a branch. */
  private static Node below(String nibbles, Node node) {
    return switch (node) {
      case None _ -> NONE;
      case Leaf leaf -> new Leaf(nibbles + leaf.nibbles(), leaf.value());
      case Extension next -> new Extension(nibbles + next.nibbles(), next.child());
      case Branch _, Unread _ -> nibbles.isEmpty() ? node : new Extension(nibbles, node);
    };
  }

  /**
   * Reports the changed nodes and the obsolete nodes by path, and returns the root hash. Call once.
   */
  Word commit(BiConsumer<String, byte[]> changed, Consumer<String> obsolete) {
    byte[] reference = reference(root, "", changed);
    opened.keySet().forEach(obsolete);
    return root instanceof None ? Word.keccak(NOTHING) : Word.of(Rlp.decode(reference).asBytes());
  }

  /** Returns the RLP by which a parent refers to {@code node}. */
  private byte[] reference(Node node, String path, BiConsumer<String, byte[]> changed) {
    return switch (node) {
      case None _ -> NOTHING;
      case Unread(Data hash) -> Rlp.bytes(hash.array());
      case Leaf(String nibbles, Data value) ->
          store(path, Rlp.list(Node.hexPrefix(nibbles, true), Rlp.bytes(value.array())), changed);
      case Extension(String nibbles, Node child) -> {
        byte[] next = reference(child, path + nibbles, changed);
        yield store(path, Rlp.list(Node.hexPrefix(nibbles, false), next), changed);
      }
      case Branch(List<Node> children, Data value) -> {
        byte[][] items = new byte[RADIX + 1][];
        for (int i = 0; i < RADIX; i++) {
          items[i] = reference(children.get(i), path + HEX.toLowHexDigit(i), changed);
        }
        items[RADIX] = Rlp.bytes(value.array());
        yield store(path, Rlp.list(items), changed);
      }
    };
  }

  private byte[] store(String path, byte[] encoded, BiConsumer<String, byte[]> changed) {
    if (encoded.length < HASH_BYTES && !path.isEmpty()) {
      return encoded;
    }
    if (!Arrays.equals(opened.remove(path), encoded)) {
      changed.accept(path, encoded);
    }
    return Rlp.bytes(Keccak.hash(encoded));
  }

  private Node open(String path) {
    byte[] encoded = read(path);
    opened.put(path, encoded);
    return Node.decode(Rlp.decode(encoded));
  }

  private byte[] read(String path) {
    byte[] encoded = stored.apply(path);
    if (encoded == null) {
      throw new IllegalStateException("The trie is corrupt: its node at " + path + " is missing.");
    }
    return encoded;
  }

  private static int nibble(String nibbles, int index) {
    return HexFormat.fromHexDigit(nibbles.charAt(index));
  }
}
