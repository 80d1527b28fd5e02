package io.varve.faults.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.databind.JsonNode;

/** What differs between the products that a cluster can run. Thread-safe. */
interface Database {
  /** The limit for requests about the state of a node, which are repeated anyway. */
  Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

  /** The limit for requests that change the leader or the members. */
  Duration ADMIN_TIMEOUT = Duration.ofSeconds(60);

  /** Returns the command that starts a node. */
  List<String> command(Node node);

  /** Returns the term of a node that considers itself the leader; otherwise nothing. */
  OptionalLong termAsLeader(Node node);

  /** Returns what a node reports about its cluster; empty if it does not respond. */
  Optional<JsonNode> status(Node node);

  /** Returns whether a node reports that it is ready for clients. */
  boolean isReady(Node node);

  /** Asks the leader to transfer its leadership; a refusal is ignored. */
  void transfer(Node leader, Node successor);

  /** Does what an operator does before starting a node that has lost its data. */
  default void beforeEmptyStart(Node empty, Node member) {}

  /** Does what an operator does after starting a node that has lost its data. */
  default void afterEmptyStart(Node empty, Node member) {}
}
