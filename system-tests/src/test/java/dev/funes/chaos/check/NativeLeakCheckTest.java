package dev.funes.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.RunInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** C13's comparison of native memory. Each process grows from 40 to 400 MiB in two minutes. */
class NativeLeakCheckTest {
  private static final int SECONDS = 1_800;
  private static final CheckLimits WITH_MALLOC = CheckLimits.DEFAULTS.comparingMalloc();

  @ParameterizedTest
  @CsvSource({"0, true", "50, false"})
  void aLeakOf50MibIsFoundAmongTheFluctuations(long leakedMib, boolean green) {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Op> samples = new ArrayList<>();
      for (int second = 0; second <= SECONDS; second += 10) {
        samples.add(sample(second, 0, leakedMib * second / SECONDS + random.nextInt(8)));
      }

      Verdict verdict = check(WITH_MALLOC, samples);

      assertThat(verdict.green()).as("seed %d: %s", seed, verdict.notes()).isEqualTo(green);
      assertThat(verdict.findingCount()).isEqualTo(green ? 0 : 1);
    }
  }

  @Test
  void aWarmUpAfterARestartIsNoLeak() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int restartEvery = random.nextInt(3, 90);
      List<Op> samples = new ArrayList<>();
      int started = 0;
      for (int second = 0; second <= SECONDS; second += 10) {
        started = random.nextInt(restartEvery) == 0 ? second : started;
        samples.add(sample(second, started, 0));
      }

      Verdict verdict = check(CheckLimits.DEFAULTS, samples);

      assertThat(verdict.green()).as("seed %d: %s", seed, verdict.notes()).isTrue();
    }
  }

  @Test
  void aRestartDoesNotHideTheLeakOfALongLivedProcess() {
    List<Op> samples = new ArrayList<>();
    for (int second = 0; second <= SECONDS; second += 10) {
      samples.add(
          second < 900 ? sample(second, 0, second >= 600 ? 200 : 0) : sample(second, 900, 0));
    }

    assertThat(check(CheckLimits.DEFAULTS, samples).findings())
        .singleElement()
        .matches(finding -> finding.text().contains("native MiB grew from 400 to 600"));
  }

  @Test
  void warmProcessesAreComparedAcrossARestart() {
    List<Op> samples = new ArrayList<>();
    for (int second = 0; second <= SECONDS; second += 10) {
      samples.add(second < 900 ? sample(second, 0, 0) : sample(second, 900, 200));
    }

    assertThat(check(CheckLimits.DEFAULTS, samples).findings())
        .singleElement()
        .matches(finding -> finding.text().contains("native MiB grew from 400 to 600"));
  }

  @ParameterizedTest
  @CsvSource({"1000, 1000", "1800, 900"})
  void aRunThatIsShortOrHasARestartIsNotEvaluated(int seconds, int restart) {
    List<Op> samples = new ArrayList<>();
    for (int second = 0; second < seconds; second += 10) {
      samples.add(sample(second, second < restart ? 0 : restart, 0));
    }

    assertThat(check(WITH_MALLOC, samples).result()).isEqualTo("NOT EVALUATED");
  }

  private static Verdict check(CheckLimits limits, List<Op> samples) {
    List<RunInfo.TopicPlan> topics = List.of(RunInfo.TopicPlan.of("a", 1, 0));
    var info = new RunInfo(1, 1, "leaks", 0, topics, List.of(), limits, "");
    return new ResourceLeakCheck().run(new History(info, samples));
  }

  /** The second in which a process started is also its id. */
  private static Op sample(int second, int started, long addedMib) {
    long mib = 40 + 3L * Math.min(120, second - started) + addedMib;
    return new Op.Sample(
        TimeUnit.SECONDS.toNanos(second),
        1,
        1 << 20,
        100,
        100,
        mib << 20,
        1 << 20,
        true,
        started,
        0,
        false,
        (mib - 20) << 20);
  }
}
