package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.consistency.DigestComparison;
import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.mvcc.read.StateDigest;
import io.varve.web.auth.Requires;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Compares the stores of the nodes of a cluster on demand. */
@RestController
@Requires(Requires.Permission.OPERATE)
@Tag(name = "Admin")
final class NodeComparisonController {
  private static final String DIGEST =
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

  /** Null where the store is in no cluster. */
  private final @Nullable ClusterNode node;

  private final WorkPools pools;

  NodeComparisonController(@Nullable ClusterNode node, WorkPools pools) {
    this.node = node;
    this.pools = pools;
  }

  @Operation(
      summary = "Compare the stores of the nodes",
      description =
          "Every node computes a digest of its keys and values at the same revision, which reads"
              + " its whole store. A node that differs from the majority stops serving, and takes a"
              + " copy from another node. The call waits for the digests, but not for that repair."
              + " Any node runs the comparison itself.")
  @ApiResponse(
      responseCode = "200",
      description = "The result. A difference is reported here, not as an error.")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @PostMapping(path = "/v1/admin/cluster/compare", produces = MediaType.APPLICATION_JSON_VALUE)
  ComparisonJson compareNodes() {
    if (node == null) {
      throw StoreErrors.of(
          ErrorCode.NOT_FOUND, "This store is in no cluster: varve.cluster.enabled is not set.");
    }
    return ComparisonJson.of(pools.job(node::compareStores));
  }

  @Schema(name = "NodeComparison", description = "The digests of all nodes at one revision.")
  record ComparisonJson(
      @Schema(description = "Whether every node has the same digest.", example = "true") boolean ok,
      @Schema(description = "The revision at which the nodes were compared.", example = "913")
          long revision,
      @Schema(description = "The nodes of the cluster, ordered by id.") List<NodeJson> nodes) {
    static ComparisonJson of(DigestComparison comparison) {
      List<NodeJson> nodes =
          comparison.nodes().stream().map(node -> NodeJson.of(node, comparison)).toList();
      return new ComparisonJson(
          nodes.stream().allMatch(node -> node.verdict() == DigestComparison.Verdict.AGREES),
          comparison.revision().value(),
          nodes);
    }
  }

  @Schema(name = "ComparedNode", description = "The part of one node in a comparison.")
  record NodeJson(
      @Schema(description = "The id of the node.", example = "n1") String id,
      @Schema(
              description =
                  "`AGREES` or `DIFFERS` compares the node with the majority of all members."
                      + " `UNDECIDED` means that there is no majority, and `UNAVAILABLE` that the"
                      + " node has no digest. Only a node that differs is repaired.",
              example = "AGREES")
          DigestComparison.Verdict verdict,
      @Schema(description = "The number of keys; omitted without a digest.", example = "4200")
          @Nullable Long keys,
      @Schema(description = "The SHA-256 digest of the node, if it has one.", example = DIGEST)
          @Nullable String digest,
      @Schema(
              description = "The reason why the node has no digest.",
              example = "The node runs an older version of Varve.")
          @Nullable String problem) {
    static NodeJson of(DigestComparison.Node node, DigestComparison comparison) {
      StateDigest digest = node.digest();
      return new NodeJson(
          node.id(),
          comparison.verdict(node),
          digest == null ? null : digest.keys(),
          digest == null ? null : digest.sha256(),
          node.problem());
    }
  }
}
