package dev.funes.chaos.fault;

import static dev.funes.chaos.fault.OverlapChoice.Effect.CLOCK;
import static dev.funes.chaos.fault.OverlapChoice.Effect.CLOCK_AND_PROCESS;
import static dev.funes.chaos.fault.OverlapChoice.Effect.DISK;
import static dev.funes.chaos.fault.OverlapChoice.Effect.NETWORK;
import static dev.funes.chaos.fault.OverlapChoice.Effect.PROCESS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.fault.OverlapPlan.Required;
import dev.funes.chaos.fault.OverlapPlan.Step;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class OverlapPlanTest {
  private static final int ALL = Integer.MAX_VALUE;
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final OverlapChoice KILL =
      OverlapChoice.of(new KillFault("kill-one", 1), PROCESS, 1);
  private static final OverlapChoice PAUSE =
      OverlapChoice.of(new PauseFault("pause", 0), PROCESS, 1);
  private static final OverlapChoice FULL = OverlapChoice.of(new DiskFull("full", 1, 0), DISK, 1);
  private static final OverlapChoice PORT = new OverlapChoice(BlockedPort.all(), NETWORK, 1);
  private static final OverlapChoice ALL_CLOCKS =
      OverlapChoice.of(new WrongClock(WrongClock.Nodes.ALL, ClockErrors.ANY), CLOCK, ALL);
  private static final List<OverlapChoice> CHOICES =
      List.of(
          KILL,
          PAUSE,
          FULL,
          PORT,
          PORT,
          ALL_CLOCKS,
          OverlapChoice.of(new KillFault("kill-all", ALL), PROCESS, ALL),
          OverlapChoice.of(new MtuBlackHole("mtu"), NETWORK, 1),
          OverlapChoice.of(new WrongClockRestart(ClockErrors.ANY), CLOCK_AND_PROCESS, 1));
  private static final List<OverlapPlan> PLANS = plans(Optional.empty());

  @Test
  void aSeedFixesThePlan() {
    assertThat(plans(Optional.empty())).isEqualTo(PLANS).doesNotHaveDuplicates();
  }

  @Test
  void plansHaveTwoOrThreeDifferentFaultsAndUseEveryVariant() {
    assertThat(PLANS.stream().map(plan -> plan.steps().size()).distinct())
        .containsExactlyInAnyOrder(2, 3);
    assertThat(PLANS)
        .allSatisfy(
            plan -> assertThat(plan.steps()).extracting(Step::choice).doesNotHaveDuplicates());
    assertThat(PLANS.stream().flatMap(plan -> plan.steps().stream()).map(Step::fault).distinct())
        .containsAll(new Overlap("overlap", CHOICES).parts().toList());
  }

  @Test
  void eachFaultStartsSoonAfterThePreviousOne() {
    for (OverlapPlan plan : PLANS) {
      long previous = 0;
      for (Step step : plan.steps()) {
        assertThat(step.startMillis())
            .isBetween(previous, previous + OverlapPlan.STAGGER_MILLIS_MAX);
        previous = step.startMillis();
      }
    }
  }

  @Test
  void noProcessIsStoppedByTwoFaultsAndOnlyOneFaultShiftsClocks() {
    for (OverlapPlan plan : PLANS) {
      assertThat(stopped(plan)).doesNotHaveDuplicates();
      assertThat(plan.steps()).filteredOn(step -> step.effect().shiftsClock()).hasSizeLessThan(2);
    }
  }

  @Test
  void atMostOneNodeRestartsWhileAllClocksAreWrong() {
    assertThat(
            PLANS.stream()
                .filter(plan ->
                    plan.steps().stream().anyMatch(step -> step.choice().equals(ALL_CLOCKS)))
                .map(plan -> stopped(plan).size())
                .distinct())
        .containsExactlyInAnyOrder(0, 1);
  }

  @Test
  void moreThanHalfOfThePlansKeepAMajorityButNotAll() {
    long keeping = PLANS.stream().filter(plan -> plan.majorityLoss().isEmpty()).count();

    assertThat(100 * keeping / PLANS.size()).isBetween(50L, 75L);
  }

  @Test
  void theMajorityIsLostWhenASecondNodeIsDisabledOrADiskIsFull() {
    Step second = step(PORT, 2, 1, 3);
    Step full = step(FULL, 1, 2, 3);

    assertThat(
            plan(step(KILL, 1, 2, 3), step(PORT, 1, 3, 2), step(ALL_CLOCKS, 2, 1, 3))
                .majorityLoss())
        .isEmpty();
    assertThat(plan(step(KILL, 1, 2, 3), second, step(PAUSE, 3, 1, 2)).majorityLoss())
        .contains(second);
    assertThat(plan(step(PORT, 1, 2, 3), full).majorityLoss()).contains(full);
  }

  @Test
  void onlyANetworkFaultCanBeMaskedAndNotByAClock() {
    Step port = step(PORT, 1, 2, 3);
    Step kill = step(KILL, 2, 1, 3);

    assertThat(plan(port, kill).mayBeMasked(port)).isTrue();
    assertThat(plan(port, kill).mayBeMasked(kill)).isFalse();
    assertThat(plan(port, step(ALL_CLOCKS, 1, 2, 3)).mayBeMasked(port)).isFalse();
  }

  @Test
  void aStepKnowsWhichNodesTheOthersStop() {
    Step kill = step(KILL, 2, 1, 3);

    assertThat(plan(kill, step(PAUSE, 3, 1, 2), step(PORT, 1, 2, 3)).stoppedBesides(kill))
        .containsExactly(3);
  }

  @Test
  void aRequiredFaultIsInEveryPlanAndHitsOneOfItsTargets() {
    OverlapChoice restart = OverlapChoice.of(new RollingRestart("required"), PROCESS, 1);

    for (OverlapPlan plan : plans(Optional.of(new Required(restart, List.of(2, 3))))) {
      assertThat(plan.steps()).hasSizeBetween(2, 3);
      assertThat(stopped(plan)).doesNotHaveDuplicates();
      assertThat(plan.steps())
          .filteredOn(step -> step.choice().equals(restart))
          .singleElement()
          .satisfies(step -> assertThat(step.targets()).hasSize(1).isSubsetOf(2, 3));
    }
  }

  private static List<OverlapPlan> plans(Optional<Required> required) {
    return LongStream.range(0, 2_000)
        .mapToObj(seed -> OverlapPlan.draw(new SplittableRandom(seed), NODES, CHOICES, required))
        .toList();
  }

  private static List<Integer> stopped(OverlapPlan plan) {
    return plan.steps().stream()
        .filter(step -> step.effect().ownsProcess())
        .flatMap(step -> step.targets().stream())
        .toList();
  }

  private static Step step(OverlapChoice choice, Integer... order) {
    return new Step(choice, choice.variants().getFirst(), List.of(order), 0, 0);
  }

  private static OverlapPlan plan(Step... steps) {
    return new OverlapPlan(List.of(steps));
  }
}
