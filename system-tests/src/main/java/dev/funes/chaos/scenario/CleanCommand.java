package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.RunLeftovers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code funes-chaos clean}. */
@Command(
    name = "clean",
    description = "Remove the processes, mounts, namespaces and links left behind by killed runs.",
    mixinStandardHelpOptions = true)
public final class CleanCommand implements Callable<Integer> {
  @Override
  public Integer call() throws IOException {
    List<String> results = RunLeftovers.cleanAll();
    if (results.isEmpty()) {
      System.out.println("nothing to clean up");
    }
    results.forEach(System.out::println);
    return results.stream().anyMatch(line -> line.contains(": could not remove:")) ? 1 : 0;
  }
}
