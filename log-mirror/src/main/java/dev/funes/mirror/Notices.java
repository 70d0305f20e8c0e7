package dev.funes.mirror;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tells the user of each condition once, and again only if it has been absent for a pass. Not
 * thread-safe.
 */
final class Notices {
  private final Consumer<String> output;
  private final Set<String> problems = new LinkedHashSet<>();
  private Set<String> previous = Set.of();
  private Set<String> current = new HashSet<>();

  Notices(Consumer<String> output) {
    this.output = output;
  }

  void beginPass() {
    previous = current;
    current = new HashSet<>();
    problems.clear();
  }

  void note(String text) {
    if (current.add(text) && !previous.contains(text)) {
      output.accept(text);
    }
  }

  /** Notes that something is missing from the copy. */
  void problem(String text) {
    problems.add(text);
    note(text);
  }

  /** Returns the problems of the current pass. */
  List<String> problems() {
    return List.copyOf(problems);
  }
}
