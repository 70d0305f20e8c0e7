package dev.funes.broker.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.Severity;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueFindingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          summary {consumer_count: 1 figures {ready: 5 lost_total: 1}} | OK | healthy lost-records
          summary {figures {ready: 5}} | WARNING | no-consumers
          summary {unused_millis: 30000 figures {ready: 5 dead: 1}} | PROBLEM | no-consumers dead-letters
          summary {consumer_count: 1 figures {ready: 5 oldest_age_millis: 60000}} | WARNING | backlog
          summary {consumer_count: 1 figures {leased: 5 oldest_age_millis: 60000}} | OK | healthy
          summary {figures {behind_transaction: 3}} | WARNING | open-transaction
          summary {figures {dropped_total {key: "denied" value: 1}}} | OK | healthy rejected-copies
          summary {consumer_count: 1 figures {delayed: 2}} | OK | healthy not-due
          summary {queue {settings {delivery_rate: 0}} consumer_count: 1 figures {ready: 5}} | OK | paused
          summary {incomplete: true figures {ready: 5}} partitions {error {}} | PROBLEM | partition-unavailable
          """)
  void findsTheCause(String description, String severity, String codes) throws IOException {
    ExplainResponse explained =
        QueueFindings.explain(
            TextFormat.parse(description, DescribeQueueResponse.class), () -> false);

    assertThat(explained.getSeverity().name()).isEqualTo("SEVERITY_" + severity);
    assertThat(explained.getFindingsList())
        .map(Finding::getCode)
        .containsExactly(codes.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cause: RATE | delivery-rate | rate of 3 records a second holds back 5 ready records
          cause: SEARCHING | searching | backlog of partition 2
          cause: KEY_LEASED offset: 8 blocking_offset: 7 holder: "h" | behind-key | 2:8 waits for 2:7, which has the same key and is held by "billing-7" at 127.0.0.1:9
          cause: KEY_DELAYED offset: 8 blocking_offset: 7 | behind-delayed-key | not due yet
          cause: KEY_OWNED offset: 8 holder: "h" | group-owned | belongs to "billing-7"
          cause: KEY_UNMATCHED offset: 8 blocking_offset: 7 | behind-unmatched-key | 2:8 waits for 2:7
          cause: NO_MATCH | no-selector-match | The selector is "a = 1".
          cause: WINDOW_FULL | window-full | partition 2
          """)
  void anIdleConsumerGetsTheCauseInsteadOfMoreConsumers(String wait, String code, String text)
      throws IOException {
    ExplainResponse explained =
        explainLate(
            "partitions {partition: 2 figures {ready: 5} wait {%s}}".formatted(wait),
            "active: true asking: true");

    assertThat(explained.getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
    assertThat(explained.getFindingsList()).map(Finding::getCode).containsExactly(code, "consumer");
    assertThat(explained.getFindings(0).getText()).contains(text);
    assertThat(explained.toString()).doesNotContain("Add consumers");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          '' | active: true asking: false leased: 2 | backlog prefetch-full consumer
          '' | active: true asking: true | backlog consumer
          '' | active: true asking: false | no-credit consumer
          '' | active: true asking: true leased: 1 withheld: true | delivered-alone consumer
          consumers {holder: "b" asking: true} | active: true asking: false leased: 2 | single-active-consumer prefetch-full consumer consumer
          """)
  void aConsumerThatTakesNothingIsNamed(String other, String state, String codes)
      throws IOException {
    ExplainResponse explained = explainLate(other, state);

    assertThat(explained.getFindingsList())
        .map(Finding::getCode)
        .containsExactly(codes.split(" ", -1));
    assertThat(explained.getFindingsList())
        .filteredOn(each -> !each.getCode().matches("backlog|consumer"))
        .allMatch(each -> each.getText().contains("\"billing-7\" at 127.0.0.1:9"));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 175000, false, true",
    "0, 175000, true, false",
    "0, 5, false, false",
    "2000, 2000, false, false"
  })
  void aConsumerThatIsPausedBelowItsPrefetchIsNamed(
      int prefetch, int leased, boolean asking, boolean isNamed) throws IOException {
    String other =
        "consumers {holder: 'b' active: true details {prefetch: %d} leased: %d asking: %b}"
            .formatted(prefetch, leased, asking);

    assertThat(explainLate(other, "active: true asking: false").getFindingsList())
        .filteredOn(each -> each.getCode().equals("holds-many"))
        .hasSize(isNamed ? 1 : 0);
  }

  @Test
  void eachConsumerIsListedWithWhatItHolds() throws IOException {
    ExplainResponse explained =
        explainLate("", "active: true leased: 2 held {offset: 4} held {partition: 1 offset: 6}");

    assertThat(explained.getFindingsList().getLast().getText())
        .isEqualTo(
            "Consumer \"billing-7\" at 127.0.0.1:9 holds 2 records: 0:4 and 1:6. Its prefetch is 2. Its selector is \"a = 1\".");
  }

  private static ExplainResponse explainLate(String more, String consumer) throws IOException {
    String description =
        """
        summary {queue {settings {delivery_rate: 3}} consumer_count: 1 figures {ready: 5 oldest_age_millis: 60000}}
        consumers {holder: "h" details {tag: "billing-7" address: "127.0.0.1:9" prefetch: 2 selector: "a = 1"} %s}
        %s\
        """
            .formatted(consumer, more);
    return QueueFindings.explain(
        TextFormat.parse(description, DescribeQueueResponse.class), () -> false);
  }
}
