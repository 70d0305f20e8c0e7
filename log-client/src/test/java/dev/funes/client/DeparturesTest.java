package dev.funes.client;

import static dev.funes.client.Departures.SPACING_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeparturesTest {

  private final Departures departures = new Departures();

  @Test
  void theFirstLeavesAtOnceWhateverTheClockSays() {
    assertThat(departures.pauseNanos(-5 * SPACING_NANOS)).isZero();
    assertThat(departures.pauseNanos(0)).isZero();
  }

  @Test
  void aStreamKeepsItsDistanceFromTheLastDeparture() {
    depart(8, 100);

    assertThat(departures.pauseNanos(400)).isEqualTo(SPACING_NANOS - 300);
    assertThat(departures.pauseNanos(100 + SPACING_NANOS)).isZero();
  }

  @Test
  void oneRecordAtATimeNeverWaitsEvenAfterAStream() {
    depart(8, 0);
    depart(1, SPACING_NANOS);

    assertThat(departures.pauseNanos(SPACING_NANOS + 1)).isZero();
  }

  @Test
  void batchesOfSeveralPartitionsLeaveAndCountTogether() {
    departures.add(1, true, 0);
    departures.add(1, false, 0);
    assertThat(departures.isOpen()).isTrue();
    assertThat(departures.pauseNanos(0)).isZero();

    departures.close();

    assertThat(departures.pauseNanos(0)).isEqualTo(SPACING_NANOS);
  }

  private void depart(int records, long nanos) {
    departures.add(records, true, nanos);
    departures.close();
  }
}
