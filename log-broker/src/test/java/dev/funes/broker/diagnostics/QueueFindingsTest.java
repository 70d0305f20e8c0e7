package dev.funes.broker.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Finding;
import java.io.IOException;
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
          partitions {blocking_key: "secret"} | PROBLEM | blocking-key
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
    assertThat(explained.toString()).doesNotContain("secret");
  }
}
