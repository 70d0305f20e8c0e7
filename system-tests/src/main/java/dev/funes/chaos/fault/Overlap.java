package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.fault.OverlapPlan.Required;
import dev.funes.chaos.fault.OverlapPlan.Step;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Injects two or three faults at once, each on its own thread and with its own entry in the
 * history. If they may leave no majority, a further entry with this fault's name says so, until the
 * last of them is healed.
 *
 * @param choices the faults that are drawn from
 */
public record Overlap(String name, List<OverlapChoice> choices) implements Fault {
  public Overlap {
    choices = List.copyOf(choices);
  }

  @Override
  public Stream<Fault> parts() {
    return choices.stream().flatMap(choice -> choice.variants().stream());
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return parts().flatMap(fault -> fault.unsupportedReason(cluster).stream()).findFirst();
  }

  /** Each of its faults decides that for its own targets. */
  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    return inject(context, Optional.empty());
  }

  FaultEvidence inject(FaultContext context, Optional<Required> required) throws IOException {
    OverlapPlan plan =
        OverlapPlan.draw(context.random(), context.cluster().nodeIds(), choices, required);
    context.say("  plan: " + plan.describe());
    List<Concurrently.Task> tasks = new ArrayList<>();
    for (Step step : plan.steps()) {
      tasks.add(() -> inject(context, plan, step));
    }
    Concurrently.run(tasks);
    return new FaultEvidence(plan.steps().size() + " faults overlapped");
  }

  private void inject(FaultContext shared, OverlapPlan plan, Step step) throws IOException {
    Shell.pause(step.startMillis());
    if (plan.majorityLoss().equals(Optional.of(step))) {
      shared.begin(name, List.copyOf(shared.cluster().nodes()), FaultImpact.MAJORITY);
    }
    Fault fault = step.fault();
    FaultContext own =
        shared.forOverlap(
            new SplittableRandom(step.seed()), step.order(), plan.stoppedBesides(step));
    own.expectExits(fault.endsProcesses());
    String evidence = "";
    try {
      evidence = fault.inject(own).text();
    } catch (IOException e) {
      if (!(e instanceof NoEvidenceException && plan.mayBeMasked(step))) {
        throw new IOException(fault.name() + ": " + e.getMessage(), e);
      }
      evidence = "masked by another fault: " + e.getMessage();
    } finally {
      own.end(evidence);
    }
    own.say("  evidence of " + fault.name() + ": " + evidence);
  }
}
