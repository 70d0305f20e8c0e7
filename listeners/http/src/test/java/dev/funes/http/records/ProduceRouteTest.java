package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.broker.AppendResult;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.http.ApiContract;
import dev.funes.http.web.WebResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProduceRouteTest {
  private static final AppendResult WRITTEN =
      new AppendResult.Appended(40, false, Optional.empty());
  private static final AppendResult REJECTED =
      new AppendResult.Failed(BrokerErrors.unavailable("down"));
  private static final AppendResult UNKNOWN =
      new AppendResult.Failed(BrokerErrors.unknownOutcome("lost"));

  @Test
  void aPartialWriteReportsEachRecord() throws IOException {
    WebResponse.Full response = response(WRITTEN, REJECTED, UNKNOWN);
    JsonNode problem =
        ApiContract.checkSchema("PartialWrite", new ObjectMapper().readTree(response.body()));

    assertThat(response.status()).isEqualTo(409);
    assertThat(problem.get("detail").asText()).startsWith("2 of 4 records were written");
    assertThat(problem.findValuesAsText("outcome"))
        .containsExactly("written", "rejected", "unknown", "written");
    assertThat(problem.findValuesAsText("offset")).containsExactly("40", "null", "null", "41");
  }

  @Test
  void anUnknownOutcomeIsNeverReportedAsARejection() {
    assertThatThrownBy(() -> response(REJECTED, UNKNOWN, REJECTED))
        .satisfies(
            e -> assertThat(BrokerErrors.from(e).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME));
  }

  @Test
  void anInternalErrorIsAnUnknownOutcome() throws IOException {
    AppendResult internal = new AppendResult.Failed(BrokerErrors.of(ErrorCode.INTERNAL, "bug"));

    assertThat(
            new ObjectMapper()
                .readTree(response(WRITTEN, REJECTED, internal).body())
                .findValuesAsText("outcome"))
        .containsExactly("written", "rejected", "unknown", "written");
    assertThatThrownBy(() -> response(REJECTED, internal, REJECTED))
        .satisfies(e -> assertThat(BrokerErrors.from(e).code()).isEqualTo(ErrorCode.INTERNAL));
  }

  private static WebResponse.Full response(AppendResult... results) {
    return ProduceRoute.response(
        "orders",
        Collections.nCopies(4, new NewRecord(null, 0, null, null, List.of())),
        List.of(0, 1, 2, 0),
        new TreeMap<>(Map.of(0, results[0], 1, results[1], 2, results[2])));
  }
}
