package dev.funes.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The manual's table of APIs lists exactly what a node advertises. */
@Tag("cluster")
final class DocumentedApisTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("kafka");

  private static final Path MANUAL = Path.of("../../docs/protocols/kafka-apis.md");

  /** The first three cells of a row: key, name and versions. */
  private static final Pattern ROW = Pattern.compile("(?m)^\\| \\d+ \\| \\w+ \\| [\\d–]+ \\|");

  @Test
  void theTableMatchesTheApiVersionsResponse() throws IOException {
    List<String> documented =
        ROW.matcher(Files.readString(MANUAL)).results().map(MatchResult::group).toList();

    try (KafkaSocket socket = new KafkaSocket(CLUSTER.addresses("kafka"))) {
      var response = socket.call(new ApiVersionsRequestData(), 0, new ApiVersionsResponseData());

      assertThat(documented)
          .isNotEmpty()
          .containsExactlyInAnyOrderElementsOf(
              response.apiKeys().stream().map(DocumentedApisTest::row).toList());
    }
  }

  private static String row(ApiVersion api) {
    String versions =
        api.minVersion() + (api.minVersion() == api.maxVersion() ? "" : "–" + api.maxVersion());
    return "| %d | %s | %s |".formatted(api.apiKey(), ApiKeys.forId(api.apiKey()).name, versions);
  }
}
