package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.record.Compression;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A mirror with a deduplication window remembers the ids of the records that it has copied. */
@Tag("slow")
class PromotedIdsTest {
  private static final Duration WAIT = Duration.ofSeconds(90);

  @RegisterExtension
  static final FunesCluster SOURCE = FunesCluster.ofNodes(1).withListener("kafka");

  @RegisterExtension static final FunesCluster STANDBY = FunesCluster.ofNodes(1);

  @Test
  void aResendAfterAForcedPromotionIsStoredOnlyIfTheMirrorLacksIt() {
    run(SOURCE, "topic create orders --deduplicate 1h");
    run(SOURCE, "produce orders none");
    run(SOURCE, "produce orders --idempotency-key a a");
    run(SOURCE, "topic trim orders --offset 1 --yes");
    copy("orders");
    run(SOURCE, "produce orders --idempotency-key b b");

    run(STANDBY, "mirror promote --force --topics orders");
    run(STANDBY, "produce orders --idempotency-key a a");
    run(STANDBY, "produce orders --idempotency-key b b");

    assertThat(run(STANDBY, "consume orders -o start -e").lines()).containsExactly("a", "b");
  }

  @Test
  void everyIdKeepsItsOffsetInBatchesThatAreLargeOrHaveManyIds() {
    run(SOURCE, "topic create bulk --deduplicate 1h");
    byte[] large = new byte[5 << 20];
    new Random(1).nextBytes(large);
    List<Long> offsets = send(SOURCE, large);
    copy("bulk");

    run(STANDBY, "mirror promote --force --topics bulk");

    assertThat(StoredIdRows.count(STANDBY, "bulk", 0)).isEqualTo(offsets.size());
    assertThat(send(STANDBY, large)).isEqualTo(offsets);
  }

  @Test
  void theIdsOfARunningMirrorExpire() {
    run(SOURCE, "topic create brief --deduplicate 1h");
    run(SOURCE, "produce brief --idempotency-key a a");
    copy("brief");
    assertThat(StoredIdRows.of(STANDBY, "brief", 0)).hasSize(1);

    run(STANDBY, "topic alter brief --deduplicate 1s");

    await().atMost(WAIT).until(() -> StoredIdRows.of(STANDBY, "brief", 0).isEmpty());
  }

  /** Sends one large record, and then more small ones than an append to a mirror may have ids. */
  private static List<Long> send(FunesCluster cluster, byte[] large) {
    var config =
        ClientConfig.builder()
            .servers(cluster.addresses())
            .compression(Compression.ZSTD)
            .requestTimeout(WAIT);
    try (Producer producer = Producer.open(config.build())) {
      return IntStream.range(0, 60_000)
          .mapToObj(i ->
              producer.send(
                  ProducerRecord.of("bulk", null, i == 0 ? large : "v".getBytes(UTF_8))
                      .withIdempotencyKey("id-" + i)))
          .toList()
          .stream()
          .map(sent -> sent.join().offset())
          .toList();
    }
  }

  private static void copy(String topic) {
    run(
        STANDBY,
        "mirror run --once --from-kafka " + SOURCE.addresses("kafka") + " --topics " + topic);
  }

  private static Cli.Result run(FunesCluster cluster, String command) {
    return new Cli(cluster.addresses())
        .run((command + " --timeout 60s").split(" ", -1))
        .succeeded();
  }
}
