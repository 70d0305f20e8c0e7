package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.DeathHistory;
import dev.funes.record.Header;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A few compressed bytes can be a record of many megabytes, whose parts the gateway parses. */
final class RecordExpansionTest {
  @Test
  void aPolicyBuildsNoTreeOfAHugeBody() {
    FilterPolicy policy = FilterPolicy.parse("{\"a\":[1]}", true);
    Predicate<String> matches =
        items ->
            policy.matches(
                FilterPolicy.readBody(("{\"a\":1,\"b\":[" + items + "1]}").getBytes(UTF_8)),
                new FilterWork());

    assertThat(matches.test("1,".repeat(2_000_000))).isTrue();
    for (String items :
        List.of(
            "{},".repeat(FilterPolicy.TOKENS_MAX / 2),
            "{\"...............\":1},".repeat(FilterPolicy.TOKENS_MAX / 40))) {
      assertThatThrownBy(() -> matches.test(items))
          .hasMessageContaining(FilterPolicy.TOKENS_MAX + " tokens");
    }
  }

  @Test
  void aKeyHasALimitedNumberOfWords() {
    assertThat(PatternTrie.words(".".repeat(1_024))).hasSize(1_025);
    assertThat(PatternTrie.words("a.".repeat(100_000))).hasSize(4_096);
  }

  @Test
  void hugeAmqpNotesAreIgnored() {
    assertThat(AmqpHeader.parse("h.a=I&".repeat(200_000).getBytes(UTF_8)).hint("a")).isNull();
  }

  @Test
  void aDeathHasALimitedNumberOfFields() {
    byte[] death = ("count=1&time=1" + "&routing-key=k".repeat(10_000)).getBytes(UTF_8);

    var history = DeathHistory.of(List.of(new Header(DeathHistory.DEATH, death)));

    assertThat(history.deaths().getFirst().routingKeys()).hasSize(254);
  }
}
