package dev.funes.chaos.scenario;

import dev.funes.chaos.fault.Fault;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code funes-chaos list}. */
@Command(
    name = "list",
    description = "List the scenarios and their faults.",
    mixinStandardHelpOptions = true)
public final class ScenarioListCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    for (Scenario scenario : Scenarios.all().values()) {
      System.out.printf("%-16s %s%n", scenario.name(), scenario.text());
      System.out.printf(
          "%-16s %s faults, chosen from: %s%n",
          "",
          scenario.faultCount() == Integer.MAX_VALUE ? "repeated" : scenario.faultCount(),
          scenario.faults().stream()
              .flatMap(Fault::parts)
              .map(Fault::name)
              .distinct()
              .collect(Collectors.joining(", ")));
    }
    return 0;
  }
}
