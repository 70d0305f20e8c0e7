package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.Scenarios.SLOW_MACHINE;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.fault.ReplaceNode;
import dev.funes.chaos.fault.ResizeFault;
import dev.funes.chaos.fault.ScaleOut;
import java.util.List;

/** The scenarios in which nodes join and leave the cluster. */
final class MembershipScenarios {

  private MembershipScenarios() {}

  static Scenario replaceNode() {
    return scenario(
        "replace-node",
        "a node loses its disk and is replaced by a new node",
        3,
        0,
        4_000,
        List.of(new ReplaceNode("replace-node")));
  }

  static Scenario resize() {
    return scenario(
        "resize",
        "the cluster grows from three nodes to five and back, with and without kills",
        2,
        0,
        4_000,
        List.of(new ResizeFault("resize", false), new ResizeFault("resize-with-kills", true)));
  }

  static Scenario scaleOut(String name, int nodes) {
    return new Scenario(
        name,
        "the cluster grows from three nodes to %d, and shrinks to the three newest"
            .formatted(nodes),
        List.of(new ScaleOut(name, nodes)),
        true,
        1,
        0,
        500,
        SLOW_MACHINE,
        ScenarioLoads.SMALL,
        ScenarioOptions::withLargeDisksAndShortRaftLogs);
  }
}
