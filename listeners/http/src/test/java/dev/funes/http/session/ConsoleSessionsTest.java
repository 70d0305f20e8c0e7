package dev.funes.http.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.Principal;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConsoleSessionsTest {
  private Instant now = Instant.EPOCH;
  private final ConsoleSessions sessions = new ConsoleSessions(1, () -> now, _ -> false, null);

  @Test
  void aSessionExpires() {
    String secret = sessions.open(user("alice"));

    now = now.plus(ConsoleSessions.LIFETIME).minusMillis(1);
    assertThat(sessions.find(secret)).isEqualTo(user("alice"));
    now = now.plusMillis(1);
    assertThat(sessions.find(secret)).isNull();
  }

  @Test
  void aUserWithTooManySessionsLosesOnlyItsOwnOldest() {
    String bob = sessions.open(user("bob"));
    List<String> alice =
        IntStream.rangeClosed(0, ConsoleSessions.COUNT_PER_PRINCIPAL_MAX)
            .mapToObj(_ -> sessions.open(user("alice")))
            .toList();

    assertThat(alice)
        .filteredOn(secret -> sessions.find(secret) == null)
        .containsExactly(alice.getFirst());
    assertThat(sessions.find(bob)).isNotNull();
  }

  private static Principal user(String name) {
    return new Principal(name, Principal.Kind.PASSWORD, Principal.NEVER, 1);
  }
}
