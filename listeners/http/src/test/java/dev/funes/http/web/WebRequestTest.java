package dev.funes.http.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class WebRequestTest {
  @Test
  void anOperationIsCancelledOnlyIfTheClientGoesFirst() {
    CompletableFuture<Void> gone = new CompletableFuture<>();
    WebRequest request =
        new WebRequest(
            null, Map.of(), Map.of(), List.of(), new byte[0], _ -> {}, null, List.of(gone));
    CompletableFuture<String> waiting = new CompletableFuture<>();
    CompletableFuture<String> result = request.whileConnected(waiting, "none");
    assertThat(result).isNotDone();

    gone.complete(null);

    assertThat(waiting).isCancelled();
    assertThat(result).isCompletedWithValue("none");
    assertThat(request.whileConnected(CompletableFuture.completedFuture("done"), "none"))
        .isCompletedWithValue("done");
  }

  @Test
  void callRepeatsOnlyWhatHadNoEffect() {
    assertThat(call(BrokerErrors.unavailable("no leader"), BrokerErrors.retry("busy", 1)))
        .isEqualTo("done");
    assertThatThrownBy(() -> call(BrokerErrors.unknownOutcome("lost")))
        .hasMessageEndingWith("lost");
    assertThatThrownBy(() -> call(BrokerErrors.retry("much later", 60_000)))
        .hasMessage("much later");
  }

  private static String call(BrokerError... errors) {
    Queue<BrokerError> left = new ArrayDeque<>(List.of(errors));
    return new WebRequest(
            null, Map.of(), Map.of(), List.of(), new byte[0], _ -> {}, null, List.of())
        .call(() ->
            left.isEmpty()
                ? CompletableFuture.completedFuture("done")
                : CompletableFuture.failedFuture(new BrokerException(left.remove())));
  }

  @Test
  void jsonReservesItsMemoryAndHasALimitedNumberOfTokens() {
    List<Integer> reserved = new ArrayList<>();
    IntFunction<JsonNode> parse =
        count ->
            new WebRequest(
                    null,
                    Map.of(),
                    Map.of(),
                    List.of(),
                    ("[" + "{},".repeat(count) + "{}]").getBytes(UTF_8),
                    reserved::add,
                    null,
                    List.of())
                .json(JsonNode.class);

    assertThat(parse.apply(3)).hasSize(4);
    assertThatThrownBy(() -> parse.apply(400_000)).hasMessageContaining("800000 JSON tokens");
    assertThat(reserved).containsExactly(640);
  }
}
