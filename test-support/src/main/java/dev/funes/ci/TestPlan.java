package dev.funes.ci;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.funes.ci.TestBatch.Priority;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;

/** Orders the slow test classes by priority, and divides them into batches. */
final class TestPlan {
  static final List<String> REQUIRED_PACKAGES =
      List.of("dev.funes.compatibility.", "dev.funes.conservation.", "dev.funes.readme.");

  /** It takes nearly as long as all other required classes together, so it starts first. */
  private static final String LONGEST = "dev.funes.compatibility.StoredDataTest";

  /** Each batch warms up a JVM, but a large one would be left to run alone at the end. */
  private static final int BATCH_CLASSES_MAX = 30;

  private static final int SYSTEM_BATCH_CLASSES_MAX = 8;

  private TestPlan() {}

  /**
   * Returns batches that hold each class once, in the order in which they are to start.
   *
   * @param changedFiles the files of recent commits, with those of the newest first
   * @param commit determines the order of all other classes
   */
  static List<TestBatch> of(List<TestClass> classes, List<String> changedFiles, String commit) {
    List<TestClass> required = new ArrayList<>();
    List<TestClass> changed = new ArrayList<>();
    List<TestClass> rotating = new ArrayList<>();
    for (TestClass test : classes) {
      if (REQUIRED_PACKAGES.stream().anyMatch(test.name()::startsWith)) {
        required.add(test);
      } else if (changedFiles.contains(test.source())) {
        changed.add(test);
      } else {
        rotating.add(test);
      }
    }
    required.sort(Comparator.comparing(test -> !test.name().equals(LONGEST)));
    changed.sort(Comparator.comparingInt(test -> changedFiles.indexOf(test.source())));
    Random random = new Random(commit.hashCode());
    Collections.shuffle(rotating, random);
    List<TestBatch> rest = batches(Priority.ROTATING, rotating);
    Collections.shuffle(rest, random);

    // No deadline ends the required classes, so they must not wait for each other in one JVM.
    List<TestBatch> plan = new ArrayList<>();
    for (TestClass test : required) {
      plan.add(new TestBatch(Priority.REQUIRED, test.module(), List.of(test)));
    }
    plan.addAll(batches(Priority.CHANGED, changed));
    plan.addAll(rest);
    return plan;
  }

  /** Returns batches of even size, ordered by the position of their first class. */
  private static List<TestBatch> batches(Priority priority, List<TestClass> classes) {
    List<TestBatch> batches = new ArrayList<>();
    classes.stream()
        .collect(groupingBy(TestClass::module, LinkedHashMap::new, toList()))
        .forEach((module, own) -> {
          int sizeMax =
              module.equals(TestBatch.SYSTEM_TESTS) ? SYSTEM_BATCH_CLASSES_MAX : BATCH_CLASSES_MAX;
          int count = Math.ceilDiv(own.size(), sizeMax);
          for (int i = 0; i < count; i++) {
            List<TestClass> part =
                own.subList(i * own.size() / count, (i + 1) * own.size() / count);
            batches.add(new TestBatch(priority, module, part));
          }
        });
    batches.sort(Comparator.comparingInt(batch -> classes.indexOf(batch.classes().getFirst())));
    return batches;
  }
}
