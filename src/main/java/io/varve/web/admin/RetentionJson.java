package io.varve.web.admin;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsFirst;
import static java.util.stream.Collectors.groupingBy;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionStatus;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import io.varve.web.request.Caller;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Schema(name = "Retention", description = "The retention in force, and how far history reaches.")
record RetentionJson(
    @Doc("The estimated size of the flushed superseded versions before compression, in bytes.")
        @Doc.Example("1048576")
        long historyBytes,
    @Doc(
            "The maximum size of history, in bytes. If `varve.prune.max-history-bytes` was never"
                + " set, this limit applies only to keys whose `keepAge` was never set either.")
        @Doc.Example("10737418240")
        long maxHistoryBytes,
    @Doc("Whether any history is shorter than its `keepAge` for lack of space.")
        @Doc.Example("false")
        boolean shortened,
    @Doc(
            "The default rule, followed by the rules for prefixes. A rule for a prefix is shown"
                + " only to operators and to callers that may read keys with that prefix.")
        List<Rule> rules) {
  static RetentionJson of(RetentionStatus status, Caller caller) {
    List<Rule> rules =
        status.ranges().stream()
            .collect(groupingBy(RetentionStatus.Range::rule))
            .entrySet()
            .stream()
            .filter(rule -> isShown(rule.getKey().prefix(), caller))
            .sorted(
                Map.Entry.comparingByKey(
                    comparing(RetentionPolicy.Applied::prefix, nullsFirst(naturalOrder()))))
            .map(rule -> Rule.of(rule.getKey(), rule.getValue()))
            .toList();
    return new RetentionJson(
        status.historyBytes(),
        status.maxHistoryBytes(),
        status.ranges().stream().anyMatch(RetentionStatus.Range::isShortened),
        rules);
  }

  private static boolean isShown(@Nullable Key prefix, Caller caller) {
    return prefix == null || caller.mayKnowOf(KeyRange.prefix(prefix));
  }

  @Schema(
      name = "RetentionRule",
      description = "A retention rule, and the history of the keys that follow this rule.")
  record Rule(
      @Doc("The prefix; omitted for the default rule.") @Nullable Bytes prefix,
      @Doc("How long a version is retained after it was superseded, as an ISO 8601 duration.")
          @Doc.Example("PT168H")
          String keepAge,
      @Doc("The number of newest versions of each key that are retained at any age.")
          @Doc.Example("10")
          int keepVersions,
      @Doc(
              "The oldest revision at which all keys under this rule can be read; 0 if they can be"
                  + " read at every revision.")
          @Doc.Example("400")
          long oldestRevision,
      @Doc("The time of `oldestRevision`; omitted for revision 0.")
          @Doc.Example("2026-11-24T06:00:00Z")
          @Nullable Instant oldestTime,
      @Doc("The estimated size of the history of the keys under this rule, in bytes.")
          @Doc.Example("65536")
          long historyBytes,
      @Doc(
              "Whether the history of the keys under this rule is shorter than `keepAge` for lack"
                  + " of space.")
          @Doc.Example("false")
          boolean shortened) {
    static Rule of(RetentionPolicy.Applied rule, List<RetentionStatus.Range> ranges) {
      Key prefix = rule.prefix();
      RetentionStatus.Range shortest =
          Collections.max(ranges, comparing(RetentionStatus.Range::oldestRevision));
      return new Rule(
          prefix == null ? null : Bytes.of(prefix),
          rule.retention().keepAge().toString(),
          rule.retention().keepVersions(),
          shortest.oldestRevision().value(),
          shortest.oldestTime(),
          ranges.stream().mapToLong(RetentionStatus.Range::historyBytes).sum(),
          ranges.stream().anyMatch(RetentionStatus.Range::isShortened));
    }
  }
}
