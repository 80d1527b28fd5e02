package io.varve.cluster.migration;

import io.varve.mvcc.schema.StoreFormat;
import java.io.IOException;

/**
 * Decides in each handshake whether the other node is new enough. It must read the store of this
 * node, which has at least the format of the preceding release.
 */
public final class VersionCheck {
  /**
   * The gRPC method with which releases before 0.5.0 shake hands. It tells such a node from a node
   * that is still starting, because both lack the current method.
   */
  public static final String OLD_HANDSHAKE = "io.varve.Node/Greet";

  private VersionCheck() {}

  /** Reports that a node is too old. The message is a clause about "it", with the remedy. */
  public static final class OutdatedException extends IOException {
    private static final long serialVersionUID = 1L;

    private OutdatedException(String reason) {
      super(reason);
    }
  }

  /** Returns the refusal of a node that is older than the preceding release. */
  public static OutdatedException tooOld() {
    return new OutdatedException(
        "it runs a version of Varve before 0.5.0. Upgrade all nodes to 0.5.0 first, and start this"
            + " node with 0.5.0 until then");
  }

  /**
   * Throws unless a node that reads formats up to {@code readable} can share a cluster with a store
   * of the format {@code stored}.
   */
  public static void require(int readable, int stored) throws OutdatedException {
    if (readable < StoreFormat.PRECEDING) {
      throw tooOld();
    } else if (readable < stored) {
      throw new OutdatedException(
          "it reads stores up to format %s, but the store has format %s. Upgrade that node"
              .formatted(readable, stored));
    }
  }
}
