package io.varve.bench.measure;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures contenders under workloads. The contenders take turns in each round, so that a drift in
 * the speed of the machine affects all of them alike.
 */
public final class Runner<C extends Runner.Contender> {

  /** A store or a server that is measured. */
  public interface Contender {
    String name();

    default void beginTurn() throws Exception {}

    /** Stops its background work, which would otherwise slow the next contender. */
    default void endTurn() throws Exception {}
  }

  /** Measures one round. Rounds with a negative number only warm up. */
  public interface Measurement<C> {
    Round run(C contender, int round) throws Exception;
  }

  /** Work that is not measured. */
  public interface Turn<C> {
    void take(C contender) throws Exception;
  }

  /** A named measurement. */
  public record Workload<C>(String name, Measurement<C> measurement) {}

  /** How the order of the turns changes after each round. */
  public enum Order {
    FIXED,
    ROTATING,
    REVERSING
  }

  private final List<C> contenders;
  private final Order order;
  private final Results results;

  public Runner(List<C> contenders, Order order, Results results) {
    this.contenders = new ArrayList<>(contenders);
    this.order = order;
    this.results = results;
  }

  /** Runs rounds in which all workloads follow each other, and adds those that count. */
  public void run(int warmUpRounds, int rounds, List<Workload<C>> workloads) throws Exception {
    for (int number = -warmUpRounds; number < rounds; number++) {
      int round = number;
      for (Workload<C> workload : workloads) {
        eachInTurn(
            contender -> {
              Round result = workload.measurement.run(contender, round);
              if (round >= 0) {
                results.add(workload.name, contender.name(), result);
              }
            });
      }
      reorder();
    }
  }

  /** Runs the rounds of a single workload. */
  public void run(int warmUpRounds, int rounds, String workload, Measurement<C> measurement)
      throws Exception {
    run(warmUpRounds, rounds, List.of(new Workload<>(workload, measurement)));
  }

  public void eachInTurn(Turn<C> turn) throws Exception {
    for (C contender : contenders) {
      contender.beginTurn();
      turn.take(contender);
      contender.endTurn();
    }
  }

  /** Changes the order of the turns, as after a round. */
  public void reorder() {
    switch (order) {
      case FIXED -> {}
      case ROTATING -> Collections.rotate(contenders, -1);
      case REVERSING -> Collections.reverse(contenders);
    }
  }
}
