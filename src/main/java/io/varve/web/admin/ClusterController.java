package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.consistency.DigestComparison;
import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.mvcc.read.StateDigest;
import io.varve.web.auth.Requires;
import io.varve.web.http.GetJson;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ServedBy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Shows and changes the cluster of this node, if it has one, and compares its stores. */
@RestController
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
record ClusterController(@Nullable ClusterNode node, WorkPools pools) {
  private static final String MEMBERS = "/v1/admin/cluster/members";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.:\\[\\]-]{1,260}");

  private ClusterNode member() {
    if (node == null) {
      throw StoreErrors.of(
          ErrorCode.NOT_FOUND,
          "This store is not part of a cluster, because varve.cluster.enabled is not set.");
    }
    return node;
  }

  @Operation(
      summary = "Read the state of the cluster",
      description =
          "Returns the nodes of the cluster and its leader, as this node knows"
              + " them. A standalone store has no nodes and no leader.")
  @ApiResult("The state of the cluster.")
  @Requires(Requires.Permission.AUTHENTICATED)
  @ServedBy(ServedBy.Node.LOCAL)
  @GetJson("/v1/cluster")
  ClusterJson getCluster() {
    return node == null
        ? new ClusterJson(null, null, null, null, null, null, List.of(), null)
        : ClusterJson.of(node.status(), node.failoverProblems());
  }

  @Operation(
      summary = "Add a node to the cluster",
      description =
          "The node must be running, and must not belong to a cluster. The call"
              + " waits until the node has a copy of the store. Use the same call to add"
              + " a former member again after it has lost its disk.")
  @ApiResult("The node is a member.")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @ServedBy(forwarding = ServedBy.Forwarding.LONG)
  @PostMapping(path = MEMBERS, consumes = MediaType.APPLICATION_JSON_VALUE)
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void addMember(@RequestBody NewMember added) {
    member()
        .add(
            new Member(
                text("id", added.id()),
                address(text("address", added.address())),
                text("http", added.http()),
                true));
  }

  private static String text(String field, @Nullable String text) {
    if (text == null || !NAME.matcher(text).matches()) {
      throw StoreErrors.malformed(field, "This must be the id or the address of a node.");
    }
    return text;
  }

  private static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    try {
      return InetSocketAddress.createUnresolved(
          text.substring(0, Math.max(0, colon)), Integer.parseInt(text.substring(colon + 1)));
    } catch (IllegalArgumentException _) {
      throw StoreErrors.malformed("address", "This must be host:port.");
    }
  }

  @Operation(
      summary = "Remove a node from the cluster",
      description = "The removed node keeps its files, but no longer takes part in the cluster.")
  @Parameter(
      name = "id",
      in = ParameterIn.PATH,
      description = "The id of the node.",
      example = "n3")
  @ApiResult("The node is no longer a member.")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @DeleteMapping(path = MEMBERS + "/{id}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void removeMember(@PathVariable String id) {
    member().remove(id);
  }

  @Operation(
      summary = "Transfer the leadership to another node",
      description =
          "You need not call this before you stop a node, because a stopping leader"
              + " transfers its leadership automatically.")
  @ApiResult("Another node leads the cluster.")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = "/v1/admin/cluster/transfer", consumes = MediaType.APPLICATION_JSON_VALUE)
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void transferLeadership(@RequestBody NextLeader next) {
    member().transferLeadershipTo(next.to());
  }

  @Operation(
      summary = "Compare the stores of the nodes",
      description =
          "Every node reads its whole store and computes a digest of its keys and"
              + " values at the same revision. A node whose digest differs from the"
              + " majority stops serving, and copies the store from another node. The"
              + " call waits for the digests, but not for such a repair. The node that"
              + " receives the call runs the comparison, even if it is not the leader.")
  @ApiResult("The result. A difference is reported here, not as an error.")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @Requires(Requires.Permission.OPERATE)
  @ServedBy(ServedBy.Node.LOCAL)
  @PostMapping(path = "/v1/admin/cluster/compare", produces = MediaType.APPLICATION_JSON_VALUE)
  ComparisonJson compareNodes() {
    return ComparisonJson.of(pools.job(member()::compareStores));
  }

  @Schema(name = "Cluster", description = "A cluster of nodes that hold the same store.")
  record ClusterJson(
      @Doc("The name of the cluster; omitted for a standalone store.") @Doc.Example("varve")
          @Nullable String name,
      @Doc("The node that responds.") @Doc.Example("n1") @Nullable String node,
      @Doc("The state of the node that responds.") @Doc.Example("FOLLOWER")
          @Nullable MemberState state,
      @Doc("The current term, which rises with each election.") @Doc.Example("3")
          @Nullable Long term,
      @Doc("The node that leads the cluster and takes the writes; omitted if it is unknown.")
          @Doc.Example("n2")
          @Nullable String leader,
      @Doc(
              "An upper bound on how far the state of this node is behind the leader; 0 on the"
                  + " leader.")
          @Doc.Example("PT0.05S")
          @Nullable Duration lag,
      @Doc("The nodes of the cluster.") List<MemberJson> members,
      @Doc(
              "The problems that would keep the cluster from serving after the loss of a node, as"
                  + " sentences for operators. Empty if this node knows of no problem; omitted for"
                  + " a standalone store.")
          @Doc.Example("[\"Node n2 cannot reach the HTTP API of node n3 at 10.0.0.3:8080.\"]")
          @Nullable List<String> failoverProblems) {
    static ClusterJson of(ClusterStatus status, List<String> failoverProblems) {
      return new ClusterJson(
          status.clusterName(),
          status.nodeId(),
          status.state(),
          status.term(),
          status.leader(),
          Duration.ofMillis(status.lagMs()),
          status.members().stream().map(MemberJson::of).toList(),
          failoverProblems);
    }
  }

  @Schema(name = "ClusterMember", description = "A node of the cluster.")
  record MemberJson(
      @Doc("The id of the node.") @Doc.Example("n1") String id,
      @Doc("The address for connections from other nodes.") @Doc.Example("10.0.0.1:9600")
          String address,
      @Doc("The address of the node's HTTP API.") @Doc.Example("10.0.0.1:8080") String http,
      @Doc(
              "The entries of the Raft log that the node has not confirmed yet; only the leader"
                  + " reports this.")
          @Doc.Example("0")
          @Nullable Long missing,
      @Doc(
              "The time since the node last responded; omitted if the responding node has no"
                  + " contact with it.")
          @Doc.Example("PT0.012S")
          @Nullable Duration silent,
      @Doc("The state that the node has last reported; omitted if it is unreachable.")
          @Doc.Example("LEADER")
          @Nullable MemberState state,
      @Doc("Whether the node responded to the last probe from this node.") boolean reachable) {
    static MemberJson of(MemberStatus status) {
      Member member = status.member();
      return new MemberJson(
          member.id(),
          member.address().getHostString() + ":" + member.address().getPort(),
          member.http(),
          status.missingEntries(),
          status.silentMs() == null ? null : Duration.ofMillis(status.silentMs()),
          status.state(),
          status.isReachable());
    }
  }

  @Schema(description = "A node to add to the cluster.")
  record NewMember(
      @Doc("The id of the node, as in its own settings.") @Doc.Example("n4") @Nullable String id,
      @Doc("The address for connections from other nodes.") @Doc.Example("10.0.0.4:9600")
          @Nullable String address,
      @Doc("The address of the node's HTTP API.") @Doc.Example("10.0.0.4:8080")
          @Nullable String http) {}

  @Schema(description = "The node that should lead the cluster.")
  record NextLeader(
      @Doc("The id of the node. By default, the cluster chooses a node.") @Doc.Example("n2")
          @Nullable String to) {}

  @Schema(name = "NodeComparison", description = "The digests of all nodes at one revision.")
  record ComparisonJson(
      @Doc("Whether every node has the same digest.") boolean ok,
      @Doc("The revision at which the nodes were compared.") long revision,
      @Doc("The nodes of the cluster, ordered by id.") List<NodeJson> nodes) {
    static ComparisonJson of(DigestComparison comparison) {
      List<NodeJson> nodes =
          comparison.nodes().stream().map(node -> NodeJson.of(node, comparison)).toList();
      return new ComparisonJson(
          nodes.stream().allMatch(node -> node.verdict() == DigestComparison.Verdict.AGREES),
          comparison.revision().value(),
          nodes);
    }
  }

  @Schema(name = "ComparedNode", description = "The result of the comparison for one node.")
  record NodeJson(
      @Doc("The id of the node.") @Doc.Example("n1") String id,
      @Doc(
              "`AGREES` or `DIFFERS` compares the node with the majority of all members."
                  + " `UNDECIDED` means that there is no majority, and `UNAVAILABLE` that the node"
                  + " has no digest. Only a node that differs is repaired.")
          @Doc.Example("AGREES")
          DigestComparison.Verdict verdict,
      @Doc("The number of keys; omitted without a digest.") @Doc.Example("4200")
          @Nullable Long keys,
      @Doc("The SHA-256 digest of the node, if it has one.")
          @Doc.Example("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")
          @Nullable String digest,
      @Doc("The reason why the node has no digest.") @Doc.Example("The node cannot be reached.")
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
