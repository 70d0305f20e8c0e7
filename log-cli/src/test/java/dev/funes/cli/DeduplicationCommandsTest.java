package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.ClientConfig;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code --deduplicate} on topics and queues, and in policies and definitions files. */
@Tag("cluster")
class DeduplicationCommandsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());

  @Test
  void aTopicKeepsItsWindowThroughExportAndApply() {
    run("topic create paid --deduplicate 7d --deduplicate-message-id");
    assertThat(run("topic describe paid")).contains("deduplicate 7d, deduplicate-message-id");
    String exported = run("export");

    assertThat(run("topic alter paid --deduplicate off --no-deduplicate-message-id"))
        .doesNotContain("deduplicate");
    cli.runWithInput(exported.getBytes(UTF_8), "apply", "-", "--yes").succeeded();

    assertThat(run("topic describe paid -f json"))
        .contains("\"deduplicateMillis\":604800000,\"deduplicateMessageId\":true");
  }

  @Test
  void aPolicyExtendsTheWindowOfAQueue() {
    run("queue create mail --vhost / --deduplicate 1m");

    run(
        "policy set once ^mail deduplicate=1000 deduplicate-message-id=true deduplicate-id-only=true");
    assertThat(run("queue describe mail"))
        .contains("deduplicate 1m, deduplicate-message-id, deduplicate-id-only");
    run("policy set once ^mail deduplicate=3600000");
    assertThat(run("queue describe mail -f json"))
        .contains("\"deduplicateMillis\":3600000,\"deduplicateMessageId\":false");
  }

  @Test
  void aWindowHasAtMostSevenDaysAndAReaderOfATopicCannotSetOne() {
    run("topic create shared");
    run("queue create reader --topic shared");

    assertThat(error("topic create long --deduplicate 8d")).contains("0 to 604800000 (7 days)");
    assertThat(error("queue create long --deduplicate 8d")).contains("0 to 604800000 (7 days)");
    assertThat(error("topic alter shared --config deduplicate.ms=-1")).contains("0 to 604800000");
    assertThat(error("queue create long --topic shared --deduplicate 1m"))
        .contains("topic shared was not created for it");
    assertThat(error("queue alter reader --deduplicate 1m"))
        .contains("topic shared was not created for it");
    String file = "{topics: [{name: long}], queues: [{name: r, topic: shared, deduplicate: 1m}]}";
    assertThat(cli.runWithInput(file.getBytes(UTF_8), "apply", "-", "--yes").err())
        .contains("topic shared was not created for it");
    assertThat(run("topic list") + run("queue list")).doesNotContain("long");
  }

  @Test
  void aRepeatedProduceWritesOnlyTheMissingLines() {
    run("topic create once -p 3 --deduplicate 1h");
    String first = run("produce once --idempotency-key k --report json a b");

    assertThat(run("produce once --idempotency-key k --report json a b c"))
        .startsWith(first.replace("}", ",\"duplicate\":true}"));
    run("produce once --idempotency-key k --transaction a b c d");
    for (String option : List.of("--transaction", "--atomic -p=0", "-p=0")) {
      assertThat(
              new Cli(CLUSTER.addresses())
                  .run(("produce once --idempotency-key k a b " + option).split(" ", -1))
                  .succeeded()
                  .err())
          .contains("2 records were duplicates");
    }
    assertThat(run("consume once -e").lines()).containsExactlyInAnyOrder("a", "b", "c", "d");
  }

  @Test
  void aCopyIsANewMessageEvenBesideItsOriginal() {
    run("topic create repaired --deduplicate 1h");
    run("topic create aside");
    run("produce repaired --idempotency-key job a b");

    run("replay repaired --into aside");
    run("replay aside --into repaired");
    run("replay aside --into repaired");

    assertThat(run("consume repaired -e").lines()).containsExactly("a", "b", "a", "b");
    assertThat(run("trace repaired --id job")).contains("0:0", "0:2");
  }

  @Test
  void aTopicWithoutAWindowRejectsAnExplicitKeyAndStoresACopiedHeader() {
    run("topic create plain");

    assertThat(error("produce plain --idempotency-key k a")).contains("plain does not deduplicate");
    assertThat(error("produce plain --idempotency-key k -p 0 --atomic a"))
        .contains("plain does not deduplicate");
    run("produce plain -H Idempotency-Key=k b");
    assertThat(run("consume plain -e").lines()).containsExactly("b");
  }

  @Test
  void anIdWithAnotherKeyOrValueIsRejectedUnlessOnlyIdsAreCompared() {
    run("topic create pay -p 4 --deduplicate 1h");
    run("produce pay --idempotency-key order-17 -k anna ten");

    for (String other :
        List.of(
            "-k anna five",
            "-k ben ten",
            "-k dora ten",
            "ten",
            "-p 0 --atomic x",
            "--transaction x")) {
      assertThat(error("produce pay --idempotency-key order-17 " + other)).contains("'order-17'");
    }
    assertThat(run("topic alter pay --deduplicate-id-only")).contains("deduplicate-id-only");
    for (String other : List.of("-k anna five", "-k ben ten", "-k dora ten", "ten")) {
      run("produce pay --idempotency-key order-17 " + other);
    }
    assertThat(run("consume pay -e").lines()).containsExactly("ten");
  }

  @Test
  void aProducerFailsOnlyTheRecordThatReusesAnIdAndGivesADuplicateNoTimestamp() {
    run("topic create sent -p 1 --deduplicate 1h");
    try (Producer producer =
        Producer.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      var results =
          Stream.of("a1", "a2", "b1", "a1")
              .map(value ->
                  producer.send(
                      ProducerRecord.of("sent", null, value.getBytes(UTF_8))
                          .withIdempotencyKey(value.substring(0, 1))))
              .toList();
      producer.flush();

      assertThat(results.get(1).exceptionNow())
          .isInstanceOfSatisfying(
              FunesException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ID_CONFLICT));
      assertThat(results.get(2).join().offset()).isOne();
      assertThat(results.get(3).join())
          .isEqualTo(new RecordPosition("sent", 0, 0, RecordPosition.NO_TIMESTAMP));
    }
  }

  private String run(String command) {
    return cli.run(command.split(" ", -1)).succeeded().text();
  }

  private String error(String command) {
    Cli.Result result = cli.run(command.split(" ", -1));
    assertThat(result.exitCode()).isNotZero();
    return result.err();
  }
}
