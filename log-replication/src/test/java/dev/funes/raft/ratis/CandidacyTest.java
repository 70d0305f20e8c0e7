package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

class CandidacyTest {

  private static final int ELECTION_MILLIS_MAX = 3_000;

  private boolean starting = true;
  private long nanos;
  private final Candidacy candidacy =
      new Candidacy(() -> starting, ELECTION_MILLIS_MAX, () -> nanos);

  @Test
  void aReplicaStandsAndVotesAsSoonAsItsNodeHasStarted() throws ServerNotReadyException {
    assertThat(candidacy.mayStand()).isFalse();

    starting = false;

    candidacy.requireVoter();
    assertThat(candidacy.mayStand()).isTrue();
  }

  @Test
  void aCandidateThatWasTurnedAwayGetsOneMoreAttemptFirst() {
    turnAwayAndStart();

    nanos += TimeUnit.MILLISECONDS.toNanos(ELECTION_MILLIS_MAX);
    assertThat(candidacy.mayStand()).isFalse();
    nanos += TimeUnit.MILLISECONDS.toNanos(ELECTION_MILLIS_MAX);
    assertThat(candidacy.mayStand()).isTrue();
  }

  @Test
  void aReplicaDoesNotWaitForACandidateThatItHasDeniedItsVote() {
    turnAwayAndStart();

    candidacy.voteDenied();

    assertThat(candidacy.mayStand()).isTrue();
  }

  private void turnAwayAndStart() {
    assertThatThrownBy(candidacy::requireVoter).isInstanceOf(ServerNotReadyException.class);
    starting = false;
  }
}
