package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnnouncedVersionTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private final AnnouncedVersion version = new AnnouncedVersion();

  @Test
  void aWaitEndsAtItsVersionOrALaterOne() {
    var second = version.await(2, HOUR_MILLIS);
    var fourth = version.await(4, HOUR_MILLIS);

    version.advanceTo(3);

    assertThat(second).isCompletedWithValue(true);
    assertThat(version.await(3, HOUR_MILLIS)).isCompletedWithValue(true);
    assertThat(fourth).isNotDone();
  }

  @Test
  void aTimeoutIsReported() {
    assertThat(version.await(1, 1).join()).isFalse();
  }
}
