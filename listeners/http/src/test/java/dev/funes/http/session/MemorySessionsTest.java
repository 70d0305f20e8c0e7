package dev.funes.http.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.Principal;
import dev.funes.security.oidc.BrowserSecret;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemorySessionsTest {
  private Instant now = Instant.EPOCH;
  private final MemorySessions sessions = new MemorySessions(() -> now, _ -> false);

  @Test
  void aSessionExpires() {
    BrowserSecret secret = sessions.open(user("alice"));

    now = now.plus(MemorySessions.LIFETIME).minusMillis(1);
    assertThat(sessions.find(secret)).isEqualTo(user("alice"));
    now = now.plusMillis(1);
    assertThat(sessions.find(secret)).isNull();
  }

  @Test
  void aUserWithTooManySessionsLosesOnlyItsOwnOldest() {
    BrowserSecret bob = sessions.open(user("bob"));
    List<BrowserSecret> alice =
        IntStream.rangeClosed(0, MemorySessions.COUNT_PER_PRINCIPAL_MAX)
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
