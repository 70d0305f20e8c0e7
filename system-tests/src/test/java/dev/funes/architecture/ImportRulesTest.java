package dev.funes.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static dev.funes.architecture.ShippedClasses.jarOf;
import static dev.funes.architecture.ShippedClasses.shippedModules;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks the classes in the distribution's jars, and those of {@code funes-chaos}, against {@code
 * allowed-imports.txt}. The compiler inlines constants, so the use of a constant is not seen.
 */
class ImportRulesTest {
  /** RepeatedLogFilter runs on Logback's thread, and reports its failures itself. */
  private static final ArchRule USE_THE_SCHEDULER =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.funes.client")
          .and()
          .doNotHaveFullyQualifiedName("dev.funes.concurrent.Scheduler")
          .and()
          .doNotHaveFullyQualifiedName("dev.funes.server.RepeatedLogFilter")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "a periodic task is scheduled outside an event loop",
                  ImportRulesTest::schedulesPeriodically))
          .because("one exception would silently cancel the task; use Scheduler");

  private static JavaClasses all;

  @BeforeAll
  static void importClasses() throws IOException {
    all = ShippedClasses.all();
  }

  @Test
  void everyShippedModuleIsSeen() throws IOException {
    assertThat(shippedModules()).isNotEmpty();
    for (String module : shippedModules()) {
      String jar = "/" + jarOf(module).getFileName() + "!";
      assertThat(all.stream().anyMatch(type -> sourceOf(type).contains(jar)))
          .as("the classes of %s are imported", module)
          .isTrue();
    }
  }

  @Test
  void theAllowListHasExactlyThePackagesThatExist() throws IOException {
    assertThat(AllowList.read().keySet())
        .hasSameElementsAs(all.stream().map(JavaClass::getPackageName).distinct().toList());
  }

  @TestFactory
  Stream<DynamicTest> aPackageImportsOnlyWhatItsRowAllows() throws IOException {
    return AllowList.read().entrySet().stream()
        .map(row ->
            DynamicTest.dynamicTest(row.getKey(), () -> check(row.getKey(), row.getValue())));
  }

  @Test
  void aRowCannotAllowAPackageBelowIt() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AllowList.parse("log: server\nserver:"))
        .withMessage("log imports server, which is not listed above it");
    assertThat(AllowList.parse("raft:\nlog: raft..\nraft.node:").get("dev.funes.log"))
        .contains("dev.funes.raft")
        .doesNotContain("dev.funes.raft.node");
  }

  @Test
  void noRowAllowsTheSubpackagesOfTheGatewayOutsideIt() throws IOException {
    String internal = "dev.funes.gateway.";
    AllowList.read()
        .forEach((name, allowed) -> {
          if (!name.startsWith(internal)) {
            assertThat(allowed).as(name).noneMatch(each -> each.startsWith(internal));
          }
        });
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("dev.funes.(**)").should().beFreeOfCycles().check(all);
  }

  @Test
  void noClassUsesJavaSerialization() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .haveNameMatching("java\\.io\\.Object(Input|Output)Stream")
        .check(all);
    // Exceptions, enums and protobuf messages inherit Serializable.
    noClasses()
        .that()
        .areNotAssignableTo(Throwable.class)
        .and()
        .areNotEnums()
        .and()
        .resideOutsideOfPackage("dev.funes.proto.v1")
        .should()
        .implement(Serializable.class)
        .check(all);
  }

  @Test
  void periodicTasksUseTheScheduler() {
    USE_THE_SCHEDULER.check(all);
  }

  @Test
  void directPeriodicSchedulingIsDetected() {
    JavaClasses violator = new ClassFileImporter().importClasses(DirectScheduling.class);
    assertThat(USE_THE_SCHEDULER.evaluate(violator).getFailureReport().getDetails()).hasSize(3);
  }

  static final class DirectScheduling {
    void start(ScheduledThreadPoolExecutor executor, Timer timer, TimerTask task) {
      var _ = executor.scheduleWithFixedDelay(task, 1, 1, TimeUnit.SECONDS);
      var _ = executor.scheduleAtFixedRate(task, 1, 1, TimeUnit.SECONDS);
      timer.schedule(task, 1, 1);
    }
  }

  private static boolean schedulesPeriodically(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    return owner.isEquivalentTo(Timer.class)
        || (access.getName().matches("schedule(AtFixedRate|WithFixedDelay)")
            && !owner.getPackageName().startsWith("io.netty."));
  }

  private static void check(String name, List<String> allowed) {
    classes()
        .that()
        .resideInAPackage(name)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(allowed.toArray(String[]::new))
        .as(name + " imports only what allowed-imports.txt allows")
        .check(all);
  }

  private static String sourceOf(JavaClass type) {
    return type.getSource().orElseThrow().getUri().toString();
  }
}
