package io.varve.evm.trie;

import io.varve.evm.model.Data;
import io.varve.evm.model.Rlp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/** A node of a trie in memory. Paths are strings with one hexadecimal digit for each nibble. */
sealed interface Node {

  int RADIX = 16;

  Node NONE = new None();

  /** The absence of a node. */
  record None() implements Node {}

  /** A stored node that has not been read. */
  record Unread(Data hash) implements Node {}

  /** The rest of a key, and its value. */
  record Leaf(String nibbles, Data value) implements Node {}

  /** A node for the nibbles that all keys below it share. Its child is a branch. */
  record Extension(String nibbles, Node child) implements Node {}

  /**
   * A node with a child for each nibble, and the value of the key that ends at this node. The list
   * of children is changed in place.
   */
  record Branch(List<Node> children, Data value) implements Node {

    static Branch empty() {
      return new Branch(new ArrayList<>(Collections.nCopies(RADIX, NONE)), Data.EMPTY);
    }
  }

  /** Decodes a node, or a reference to a node. */
  static Node decode(Rlp item) {
    if (!item.isList()) {
      byte[] hash = item.asBytes();
      return hash.length == 0 ? NONE : new Unread(Data.wrap(hash));
    }
    List<Rlp> items = item.items();
    if (items.size() > 2) {
      List<Node> children = new ArrayList<>(RADIX);
      items.subList(0, RADIX).forEach(child -> children.add(decode(child)));
      return new Branch(children, Data.wrap(items.getLast().asBytes()));
    }
    String flagged = HexFormat.of().formatHex(items.getFirst().asBytes());
    int flags = HexFormat.fromHexDigit(flagged.charAt(0));
    String nibbles = flagged.substring(flags % 2 == 0 ? 2 : 1);
    return flags >= 2
        ? new Leaf(nibbles, Data.wrap(items.getLast().asBytes()))
        : new Extension(nibbles, decode(items.getLast()));
  }

  /** Returns the RLP of {@code nibbles} in hex-prefix form (Yellow Paper, appendix C). */
  static byte[] hexPrefix(String nibbles, boolean leaf) {
    String odd = leaf ? "3" : "1";
    String even = leaf ? "20" : "00";
    return Rlp.bytes(HexFormat.of().parseHex((nibbles.length() % 2 == 0 ? even : odd) + nibbles));
  }
}
