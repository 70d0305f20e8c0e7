package dev.funes.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.funes.broker.DeathHistory.Death;
import dev.funes.record.Header;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeathHistoryTest {
  private static final DeathHistory NONE = DeathHistory.of(List.of());

  @Test
  void deathsAreCountedByQueueAndReason() {
    DeathHistory history =
        NONE.with(death("a", "rejected"))
            .with(death("b", "expired"))
            .with(death("a", "expired"))
            .with(death("a", "rejected"));

    assertThat(history.deaths())
        .extracting(Death::queue, Death::reason, Death::count)
        .containsExactly(
            tuple("a", "rejected", 2L), tuple("a", "expired", 1L), tuple("b", "expired", 1L));
    assertThat(history.first()).isEqualTo(death("a", "rejected"));
  }

  @Test
  void aCycleIsAReturnToAQueueWithoutARejection() {
    DeathHistory history =
        NONE.with(death("a", "expired")).with(death("b", "rejected")).with(death("c", "maxlen"));

    assertThat(history.cycles()).containsExactly("c");
  }

  @Test
  void anyTextSurvivesTheHeaders() {
    DeathHistory history =
        NONE.with(new Death("a&b=c", "expired", 1, 2, "é %", List.of("", "x+\n"), "50"));

    assertThat(DeathHistory.of(history.headers())).isEqualTo(history);
  }

  @Test
  void malformedEntriesAreIgnoredAndTheHistoryIsBounded() {
    List<Header> malformed =
        List.of(
            new Header(DeathHistory.DEATH, null),
            new Header(DeathHistory.DEATH, "count=x&time=1".getBytes(UTF_8)),
            new Header(DeathHistory.FIRST_DEATH, "count=1&time=1&queue=%".getBytes(UTF_8)));
    DeathHistory history = DeathHistory.of(malformed);
    assertThat(history).isEqualTo(NONE);

    for (int i = 0; i < 2 * DeathHistory.DEATHS_MAX; i++) {
      history = history.with(death("q" + i, "expired"));
    }
    assertThat(history.deaths()).hasSize(DeathHistory.DEATHS_MAX);
    assertThat(history.first().queue()).isEqualTo("q0");
  }

  @Test
  void theLastDeathNamesTheLatestExchangeAndItsEntryTheFirst() {
    DeathHistory history =
        DeathHistory.of(
            NONE.with(new Death("jobs", "rejected", 1, 0, "orders", List.of("key"), null))
                .with(new Death("jobs", "rejected", 1, 0, "retries", List.of("key"), null))
                .headers());

    assertThat(history.lastHeaders()).containsEntry("x-last-death-exchange", "retries");
    assertThat(history.firstHeaders()).containsEntry("x-first-death-exchange", "orders");
    assertThat(history.deaths()).extracting(Death::exchange).containsExactly("orders");
  }

  private static Death death(String queue, String reason) {
    return new Death(queue, reason, 1, 0, "", List.of("key"), null);
  }
}
