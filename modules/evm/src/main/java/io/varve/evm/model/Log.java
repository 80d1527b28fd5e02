package io.varve.evm.model;

import io.varve.evm.crypto.Keccak;
import java.nio.ByteBuffer;
import java.util.List;

/** An event that a contract has emitted, with up to four topics. */
public record Log(Address address, List<Word> topics, Data data) {
  private static final int BLOOM_BYTES = 256;

  /** Returns the Bloom filter of all addresses and topics, 256 bytes (Yellow Paper, 4.4.1). */
  public static Data bloom(List<Log> logs) {
    byte[] bloom = new byte[BLOOM_BYTES];
    for (Log log : logs) {
      add(bloom, log.address.toBytes());
      log.topics.forEach(topic -> add(bloom, topic.toBytes()));
    }
    return Data.wrap(bloom);
  }

  private static void add(byte[] bloom, byte[] item) {
    ByteBuffer hash = ByteBuffer.wrap(Keccak.hash(item));
    for (int i = 0; i < 3; i++) {
      int bit = hash.getShort() & (BLOOM_BYTES * 8 - 1);
      bloom[BLOOM_BYTES - 1 - bit / 8] |= (byte) (1 << (bit % 8));
    }
  }

  /** Returns the RLP of this log, as in a receipt. */
  public byte[] encoded() {
    return Rlp.list(Rlp.address(address), Rlp.list(topics, Rlp::word), Rlp.bytes(data.array()));
  }

  /** Reads what {@link #encoded} wrote. Throws {@link IllegalArgumentException}. */
  public static Log decode(Rlp item) {
    List<Rlp> fields = item.items(3);
    return new Log(
        fields.get(0).asAddress(), fields.get(1).asList(Rlp::asWord), fields.get(2).asData());
  }
}
