package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.TrimPosition;
import dev.funes.proto.v1.TrimTopicRequest;
import dev.funes.proto.v1.TrimmedPartition;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The route that deletes the oldest records of a topic. */
record TrimRoutes(Broker broker) {
  record Body(
      @Nullable List<@Nullable Start> before,
      @Nullable Long beforeMillis,
      @Nullable Boolean all,
      @Nullable Boolean dryRun) {}

  record Start(@Nullable Integer partition, @Nullable Long offset) {}

  record Trimmed(List<Partition> partitions) {}

  record Partition(int partition, long previousStartOffset, long startOffset, long endOffset) {
    static Partition of(TrimmedPartition trimmed) {
      return new Partition(
          trimmed.getPartition(),
          trimmed.getPreviousStartOffset(),
          trimmed.getLogStartOffset(),
          trimmed.getEndOffset());
    }
  }

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.post(
            AdminRoutes.TOPIC + "/trim",
            ErrorFieldNames.renamed(TopicRoutes.PATH_FIELDS, this::trim)));
  }

  private WebResponse trim(WebRequest request) {
    request.allowQuery("id");
    Body body = request.json(Body.class);
    TrimTopicRequest trim =
        positions(body)
            .setName(request.path("topic"))
            .setTopicId(request.queryLong("id", 1, Long.MAX_VALUE, 0))
            .setDryRun(Objects.requireNonNullElse(body.dryRun(), false))
            .build();
    var trimmed = request.call(() -> broker.topics().trim(request.context(), trim));
    return WebResponse.json(
        new Trimmed(trimmed.getPartitionsList().stream().map(Partition::of).toList()));
  }

  private static TrimTopicRequest.Builder positions(Body body) {
    boolean all = Objects.requireNonNullElse(body.all(), false);
    if (Stream.of(body.before() != null, body.beforeMillis() != null, all)
            .filter(given -> given)
            .count()
        != 1) {
      throw HttpProblem.invalid("body", "exactly one of before, beforeMillis and all is required");
    }
    if (body.before() != null) {
      return before(body.before());
    }
    var position = TrimPosition.newBuilder();
    return TrimTopicRequest.newBuilder()
        .setAllBefore(
            all
                ? position.setEnd(true)
                : position.setTimestampMillis(
                    InputChecks.atLeast("beforeMillis", 0, body.beforeMillis())));
  }

  static TrimTopicRequest.Builder before(List<@Nullable Start> starts) {
    if (starts.isEmpty()) {
      throw HttpProblem.invalid("before", "before must list at least one partition");
    }
    var trim = TrimTopicRequest.newBuilder();
    for (Start each : starts) {
      Start start = InputChecks.required("before", each);
      trim.addPartitionsBuilder()
          .setPartition(InputChecks.required("partition", start.partition()))
          .getBeforeBuilder()
          .setOffset(InputChecks.atLeast("offset", 0, start.offset()));
    }
    return trim;
  }
}
