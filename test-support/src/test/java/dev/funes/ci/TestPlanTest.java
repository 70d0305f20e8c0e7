package dev.funes.ci;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.ci.TestBatch.Priority;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TestPlanTest {
  private static final TestClass STORED_DATA =
      new TestClass("system-tests", "dev.funes.compatibility.StoredDataTest");
  private static final TestClass TOUR =
      new TestClass("system-tests", "dev.funes.readme.ReadmeTourTest");
  private static final List<TestClass> CLASSES = classes();

  private static List<TestClass> classes() {
    List<TestClass> classes = new ArrayList<>();
    for (String module : List.of("log-server", "listeners/kafka", "system-tests")) {
      for (int i = 0; i < 61; i++) {
        classes.add(new TestClass(module, "dev.funes.Number" + i + "Test"));
      }
    }
    classes.addAll(List.of(TOUR, STORED_DATA));
    return classes;
  }

  @Test
  void requiredClassesComeFirstFromTheLongestAndThenTheChangedOnesFromTheNewest() {
    List<String> changed =
        List.of(
            "README.md",
            "listeners/kafka/src/test/java/dev/funes/Number7Test.java",
            TOUR.source(),
            "log-server/src/test/java/dev/funes/Number3Test.java");

    List<TestBatch> plan = TestPlan.of(CLASSES, changed, "commit");

    assertThat(plan)
        .startsWith(
            new TestBatch(Priority.REQUIRED, "system-tests", List.of(STORED_DATA)),
            new TestBatch(Priority.REQUIRED, "system-tests", List.of(TOUR)));
    assertThat(flatten(plan.subList(2, 4)))
        .containsExactly(
            new TestClass("listeners/kafka", "dev.funes.Number7Test"),
            new TestClass("log-server", "dev.funes.Number3Test"));
    assertThat(plan.subList(4, plan.size()))
        .allMatch(batch -> batch.priority() == Priority.ROTATING);
  }

  @Test
  void everyClassIsInOneBatchOfItsModule() {
    List<String> changed = CLASSES.subList(20, 100).stream().map(TestClass::source).toList();

    List<TestBatch> plan = TestPlan.of(CLASSES, changed, "commit");

    assertThat(flatten(plan)).containsExactlyInAnyOrderElementsOf(CLASSES);
    assertThat(plan)
        .allSatisfy(batch ->
            assertThat(batch.classes())
                .hasSizeBetween(1, 30)
                .allMatch(test -> test.module().equals(batch.module())));
  }

  @Test
  void aCommitAlwaysHasTheSameOrder() {
    assertThat(TestPlan.of(CLASSES, List.of(), "a"))
        .isEqualTo(TestPlan.of(CLASSES, List.of(), "a"))
        .isNotEqualTo(TestPlan.of(CLASSES, List.of(), "b"));
  }

  @Test
  void withTimeForHalfOfTheClassesEachRunsForAboutHalfOfTheCommits() {
    Map<TestClass, Integer> runs = new HashMap<>();
    for (int commit = 0; commit < 400; commit++) {
      flatten(TestPlan.of(CLASSES, List.of(), Integer.toHexString(commit * 0x9E3779B9))).stream()
          .limit(CLASSES.size() / 2)
          .forEach(test -> runs.merge(test, 1, Integer::sum));
    }

    assertThat(CLASSES).allSatisfy(test -> assertThat(runs.get(test)).isGreaterThan(150));
  }

  private static List<TestClass> flatten(List<TestBatch> plan) {
    return plan.stream().flatMap(batch -> batch.classes().stream()).toList();
  }
}
