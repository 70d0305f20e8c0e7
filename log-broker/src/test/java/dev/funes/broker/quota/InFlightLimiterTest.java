package dev.funes.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InFlightLimiterTest {
  private static final long MIB = 1 << 20;

  private final InFlightLimiter bytes = new InFlightLimiter(100 * MIB);
  private final List<String> went = new ArrayList<>();

  @Test
  void admitsRequestsBelowTheLimit() {
    bytes.add(99 * MIB);

    whenCapacity("a", 10 * MIB);

    assertThat(went).containsExactly("a");
  }

  @Test
  void releasingABatchResumesOnlyTheStreamsThatFit() {
    bytes.add(120 * MIB);
    for (String stream : List.of("a", "b", "c", "d")) {
      whenCapacity(stream, 10 * MIB);
    }
    bytes.remove(20 * MIB);
    assertThat(went).isEmpty();

    bytes.remove(20 * MIB);

    assertThat(went).containsExactly("a", "b");
    assertThat(bytes.waitingCount()).isEqualTo(2);
  }

  @Test
  void aNewStreamDoesNotOvertakeWaitingOnes() {
    bytes.add(100 * MIB);
    whenCapacity("first", 10 * MIB);
    whenCapacity("second", 10 * MIB);
    bytes.remove(10 * MIB);

    whenCapacity("third", 10 * MIB);

    assertThat(went).containsExactly("first");
    bytes.remove(20 * MIB);
    assertThat(went).containsExactly("first", "second", "third");
  }

  @Test
  void requestsLargerThanTheFreeCapacityStillResume() {
    bytes.add(100 * MIB);
    whenCapacity("large", 5_000 * MIB);

    bytes.remove(1 * MIB);

    assertThat(went).containsExactly("large");
  }

  @Test
  void streamsThatHaveNothingToSendDoNotHoldUpTheOthers() {
    bytes.add(100 * MIB);
    for (int i = 0; i < 50; i++) {
      whenCapacity("silent", 10 * MIB);
    }
    whenCapacity("last", 10 * MIB);
    bytes.remove(100 * MIB);
    assertThat(went).hasSize(10);

    for (int i = 0; i < 5; i++) {
      bytes.tick();
    }

    assertThat(went).hasSize(51).endsWith("last");
  }

  @Test
  void smallRequestsDoNotWaitBehindLargeOnes() {
    bytes.add(100 * MIB);
    whenCapacity("large", 10 * MIB);

    whenCapacity("small", 1_100);
    whenCapacity("new", 0);

    assertThat(went).containsExactly("small");
  }

  @Test
  void manySmallRequestsAreHeldBackToo() {
    addSmall(100);

    whenCapacity("small", 1_100);

    assertThat(went).isEmpty();
  }

  @Test
  void largeRequestsGetTheirTurnHoweverManySmallOnesThereAre() {
    bytes.add(100 * MIB);
    whenCapacity("large", 10 * MIB);
    addSmall(25);
    whenCapacity("small", 1_100);
    assertThat(went).isEmpty();

    bytes.remove(30 * MIB);

    assertThat(went).containsExactly("small", "large");
  }

  @Test
  void aStreamWithHalfTheRequestSizeResumesTwiceAsOften() {
    bytes.add(100 * MIB);
    whenCapacity("a", 10 * MIB);
    whenCapacity("b", 10 * MIB);
    whenCapacity("half", 5 * MIB);

    for (int turn = 0; turn < 40; turn++) {
      bytes.remove(MIB);
      bytes.add(MIB);
      assertThat(went).hasSize(turn + 1);
      whenCapacity(went.getLast(), went.getLast().equals("half") ? 5 * MIB : 10 * MIB);
    }

    assertThat(went.stream().filter("half"::equals).count()).isBetween(19L, 21L);
    assertThat(went.stream().filter("a"::equals).count()).isBetween(9L, 11L);
  }

  private void addSmall(int mib) {
    for (int i = 0; i < mib * 1024; i++) {
      bytes.add(1024);
    }
  }

  private void whenCapacity(String stream, long likelyBytes) {
    bytes.whenCapacity(likelyBytes, () -> went.add(stream));
  }
}
