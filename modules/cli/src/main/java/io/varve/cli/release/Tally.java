package io.varve.cli.release;

import io.varve.client.report.VarveReport;
import io.varve.client.report.VarveReports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answers of the instances to one change. An instance whose report expires stays in the tally,
 * because the change may have crashed the instance. Used by one thread.
 */
final class Tally {
  private static final int SHOWN_DETAILS = 3;

  private final Set<String> judges;
  private final Function<VarveReport, OptionalLong> awaited;
  private final Map<List<String>, Vote> votes = new HashMap<>();
  private boolean isComplete;
  private boolean isOvertaken;

  enum Answer {
    APPLIED("applied"),
    REJECTED("rejected"),
    RESTART("need a restart"),
    SILENT("did not answer");

    private final String verb;

    Answer(String verb) {
      this.verb = verb;
    }
  }

  private record Vote(String caller, Answer answer, @Nullable String detail) {}

  /**
   * Creates an empty tally.
   *
   * @param judges the callers whose reports count
   * @param awaited returns the revision that an instance must have examined, or nothing if the
   *     change does not concern the instance
   */
  Tally(Set<String> judges, Function<VarveReport, OptionalLong> awaited) {
    this.judges = judges;
    this.awaited = awaited;
  }

  void add(VarveReports.Listing listing) {
    isComplete = listing.complete();
    for (VarveReports.Received each : listing.reports()) {
      if (judges.contains(each.caller())) {
        awaited
            .apply(each.report())
            .ifPresent(revision -> add(each.caller(), each.report(), revision));
      }
    }
  }

  private void add(String caller, VarveReport report, long revision) {
    List<String> instance = List.of(caller, report.instance());
    boolean hasExamined = report.revision() >= revision;
    Long applied = report.appliedRevision();
    boolean hasFailedToStart = report.state() == VarveReport.State.REJECTED && applied == null;
    if (report.state() == VarveReport.State.STOPPED || (hasFailedToStart && !hasExamined)) {
      votes.computeIfPresent(instance, (_, vote) -> vote.answer == Answer.SILENT ? null : vote);
    } else if (!hasExamined) {
      votes.put(instance, new Vote(caller, Answer.SILENT, report.instance()));
    } else if (report.state() == VarveReport.State.REJECTED
        && applied != null
        && applied >= revision
        && applied < report.revision()) {
      votes.put(instance, new Vote(caller, Answer.APPLIED, null));
      isOvertaken = true;
    } else {
      votes.put(instance, new Vote(caller, Answer.valueOf(report.state().name()), report.reason()));
    }
  }

  long count(Answer answer) {
    return votes.values().stream().filter(vote -> vote.answer == answer).count();
  }

  /**
   * Whether an instance has rejected a later change. Such a report does not tell whether this
   * change needs a restart.
   */
  boolean isOvertaken() {
    return isOvertaken;
  }

  /** Whether every judge has an instance, and every instance has answered. */
  boolean isSettled() {
    return isComplete && count(Answer.SILENT) == 0 && absentJudges().isEmpty();
  }

  private List<String> absentJudges() {
    return judges.stream()
        .filter(judge -> votes.values().stream().noneMatch(vote -> vote.caller.equals(judge)))
        .sorted()
        .toList();
  }

  /** Returns a text such as "11 applied, 1 rejected (accounts.max-amount must be positive)". */
  @Override
  public String toString() {
    var parts = new StringJoiner(", ");
    for (Answer answer : Answer.values()) {
      String details =
          votes.values().stream()
              .filter(vote -> vote.answer == answer)
              .flatMap(vote -> Stream.ofNullable(vote.detail))
              .map(detail -> detail.replaceFirst("\\.$", ""))
              .distinct()
              .sorted()
              .limit(SHOWN_DETAILS)
              .collect(Collectors.joining("; "));
      if (answer == Answer.APPLIED || count(answer) > 0) {
        parts.add(
            count(answer) + " " + answer.verb + (details.isEmpty() ? "" : " (" + details + ")"));
      }
    }
    for (String judge : absentJudges()) {
      parts.add("no report from " + (judge.equals("anonymous") ? "any instance" : judge));
    }
    if (!isComplete && count(Answer.REJECTED) == 0) {
      parts.add("reports may be missing");
    }
    return parts.toString();
  }
}
