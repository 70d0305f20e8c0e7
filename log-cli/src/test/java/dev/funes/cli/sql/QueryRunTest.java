package dev.funes.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Cut;
import dev.funes.client.Isolation;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.client.TopicSettings;
import dev.funes.client.TransactionalProducer;
import dev.funes.server.testing.FunesCluster;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A topic that changes after a query has started. */
@Tag("cluster")
class QueryRunTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @Test
  void laterRecordsAreInvisibleAndRemovedOnesFailTheQuery(@TempDir Path directory)
      throws Exception {
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    var record =
        new ProducerRecord(
            "t", 0, null, "1".getBytes(UTF_8), List.of(), System.currentTimeMillis());
    String sql = "select sum(json) from t";
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config);
        var monitor = new QueryMonitor(new PrintWriter(Writer.nullWriter()));
        var database = new Database(directory, 64 << 20, monitor);
        var run = new QueryRun(database, new ParsedQuery(database, sql), monitor)) {
      admin.createTopic("t", 1, TopicSettings.DEFAULTS);
      producer.send(record).join();
      var query = run.query();
      Cut end = admin.cut(query.topics(), new LogPosition.End());
      var range = ReplayRange.between(admin.cut(query.topics(), new LogPosition.Start()), end);
      run.add(TopicSource.of("t", range, query, admin, part -> Replay.open(config, part)));

      producer.send(record).join();
      run.execute(_ -> assertThat(database.run(sql)).containsExactly(List.of("1")));

      admin.trimTopic("t", new LogPosition.End(), /* dryRun= */ false);
      assertThatThrownBy(() -> run.execute(_ -> database.run(sql)))
          .hasMessageStartingWith("offset 0 of t/0 was removed before the query read it");
    }
  }

  @Test
  void aCutIsTakenAgainIfItMayDivideATransaction() {
    var config = ClientConfig.builder().servers(CLUSTER.addresses());
    List<String> topics = List.of("pairs");
    var record = ProducerRecord.of("pairs", null, new byte[1]);
    try (Admin committed = Admin.open(config.build());
        Producer plain = Producer.open(config.build());
        var producer = TransactionalProducer.open(config.build(), "writer");
        Admin uncommitted = Admin.open(config.isolation(Isolation.READ_UNCOMMITTED).build())) {
      committed.createTopic("pairs", 1, TopicSettings.DEFAULTS);
      Cut start = committed.cut(topics, new LogPosition.Start());
      var transaction = producer.begin();
      transaction.send(record).join();
      transaction.send(record).join();
      transaction.commit();
      Awaitility.await().until(() -> !committed.cut(topics, new LogPosition.End()).equals(start));
      Cut whole = committed.cut(topics, new LogPosition.End());
      plain.send(record).join();
      var ends = List.of(committed.cutBefore(whole, 1), whole).iterator();

      assertThat(
              QueryCut.find(
                  () -> Map.of("t", ReplayRange.between(start, ends.next())),
                  List.of("t"),
                  committed,
                  uncommitted))
          .isEqualTo(Map.of("t", ReplayRange.between(start, whole)));
    }
  }
}
