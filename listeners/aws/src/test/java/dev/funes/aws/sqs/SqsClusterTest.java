package dev.funes.aws.sqs;

import static dev.funes.aws.sqs.Sqs.arn;
import static dev.funes.aws.sqs.Sqs.bodies;
import static dev.funes.aws.sqs.Sqs.eventually;
import static dev.funes.aws.sqs.Sqs.redriveTo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** Three nodes, of which one is killed. */
@Tag("cluster")
class SqsClusterTest {
  @RegisterExtension
  static final FunesCluster cluster =
      FunesCluster.ofNodes(3).withElectionMillis(600, 1_200).withListener("aws");

  @Test
  void receiptsDeduplicationAndMoveTasksSurviveTheLeader() {
    try (Admin admin =
            Admin.open(
                ClientConfig.builder()
                    .servers(cluster.addresses())
                    .requestTimeout(Sqs.PATIENCE)
                    .build());
        Sqs first = open(1)) {
      String dead = retried(() -> first.named("dead.fifo", "FifoQueue", "true"));
      String url =
          retried(() ->
              first.named(
                  "jobs.fifo", "FifoQueue", "true", "RedrivePolicy", redriveTo(dead, 1_000)));
      int leader =
          retrying()
              .until(
                  () -> admin.queues().describe("dead.fifo").partitions().getFirst().leaderNodeId(),
                  id -> id > 0);
      try (Sqs doomed = open(leader);
          Sqs survivor = open(leader % 3 + 1)) {
        Message held = holdOneAndMoveTwo(doomed, dead, url);
        cluster.kill(leader);

        retrying().untilAsserted(() -> survivor.sendInGroups(dead, "h1", "a2"));
        retrying()
            .until(() -> {
              if (survivor.task(dead).status().equals("COMPLETED")) {
                return true;
              }
              survivor.hide(dead, held, 0);
              return false;
            });
        assertThat(retried(() -> survivor.counts(dead))).containsExactly(0, 0, 0);
        // A move is at least once.
        assertThat(
                bodies(
                        retrying()
                            .until(
                                () -> peek(survivor, url, 10), all -> bodies(all).contains("h1")))
                    .stream()
                    .distinct())
            .containsExactly("a1", "a2", "h1");
      }
    }
  }

  /** The task cannot end while the returned message is in flight. */
  private static Message holdOneAndMoveTwo(Sqs sqs, String dead, String url) {
    retrying().untilAsserted(() -> sqs.sendInGroups(dead, "h1", "a1", "a2"));
    Message held = retried(() -> peek(sqs, dead, 1).getFirst());
    retrying().untilAsserted(() -> sqs.hide(dead, held, 600));
    retrying()
        .untilAsserted(() -> {
          if (sqs.client().listMessageMoveTasks(r -> r.sourceArn(arn(dead))).results().isEmpty()) {
            sqs.client().startMessageMoveTask(r -> r.sourceArn(arn(dead)).destinationArn(arn(url)));
          }
        });
    retrying().until(() -> sqs.counts(dead).equals(List.of(0, 1, 0)));
    return held;
  }

  /** Hides nothing, so it can be repeated if its response is lost. */
  private static List<Message> peek(Sqs sqs, String url, int max) {
    return sqs.client()
        .receiveMessage(r -> r.queueUrl(url).maxNumberOfMessages(max).visibilityTimeout(0))
        .messages();
  }

  /** Leadership can change at any moment. */
  private static ConditionFactory retrying() {
    return eventually().ignoreExceptions();
  }

  private static <T> T retried(Callable<T> call) {
    return retrying().until(call, _ -> true);
  }

  private static Sqs open(int node) {
    return Sqs.open(
        "http://" + cluster.address("aws", node),
        "test",
        "test",
        UrlConnectionHttpClient.builder());
  }
}
