package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.AddNodes;
import dev.funes.chaos.fault.Fault;
import dev.funes.chaos.fault.ReplaceNode;
import dev.funes.chaos.fault.ResizeFault;
import dev.funes.chaos.fault.ScaleOut;
import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.workload.WorkloadSettings;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A set of related faults, with a workload and a cluster configuration.
 *
 * @param text the description
 * @param faults the candidates; one that is listed twice is chosen twice as often
 * @param inOrder true for list order, false for random order
 * @param faultCount the default if neither a count nor a duration is given
 * @param holdMillisMax the maximum time for which a fault is held
 * @param gapMillisMax the maximum random delay between recovery and the next fault
 * @param options adjusts the cluster's options
 * @param movesPartitions whether the partitions of all topics move throughout the run
 */
public record Scenario(
    String name,
    String text,
    List<Fault> faults,
    boolean inOrder,
    int faultCount,
    long holdMillisMax,
    long gapMillisMax,
    CheckLimits limits,
    WorkloadSettings load,
    UnaryOperator<ClusterOptions> options,
    boolean movesPartitions) {

  public Scenario {
    faults = List.copyOf(faults);
  }

  /** A scenario without continual moves. */
  Scenario(
      String name,
      String text,
      List<Fault> faults,
      boolean inOrder,
      int faultCount,
      long holdMillisMax,
      long gapMillisMax,
      CheckLimits limits,
      WorkloadSettings load,
      UnaryOperator<ClusterOptions> options) {
    this(
        name,
        text,
        faults,
        inOrder,
        faultCount,
        holdMillisMax,
        gapMillisMax,
        limits,
        load,
        options,
        false);
  }

  /** Whether a fault adds or removes nodes. */
  boolean changesMembership() {
    return faults.stream()
        .anyMatch(fault ->
            fault instanceof ResizeFault
                || fault instanceof ReplaceNode
                || fault instanceof AddNodes
                || fault instanceof ScaleOut);
  }

  Scenario withSecurity() {
    return new Scenario(
        name,
        text,
        faults,
        inOrder,
        faultCount,
        holdMillisMax,
        gapMillisMax,
        limits,
        load,
        base -> options.apply(base).with(ClusterOptions.Feature.SECURITY),
        movesPartitions);
  }

  Scenario withLoad(WorkloadSettings other) {
    return new Scenario(
        name,
        text,
        faults,
        inOrder,
        faultCount,
        holdMillisMax,
        gapMillisMax,
        limits,
        other,
        options,
        movesPartitions);
  }
}
