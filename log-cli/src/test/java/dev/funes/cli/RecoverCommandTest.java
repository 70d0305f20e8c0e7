package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.identity.LocalIdentity;
import dev.funes.identity.StoredIdentity;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.node.Replica;
import dev.funes.server.NodeConfig;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.time.ClusterTime;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RecoverCommandTest {
  private static final List<String> UNCHANGED =
      List.of(
          "consume archive -o start -e -f json",
          "consume moving -o start -e -f json",
          "offsets history shipping -f json",
          "schema get order -f json",
          "acl list -f json",
          "user list -f json");

  @TempDir Path directory;

  @Test
  void oneDiskOfASecuredClusterRestoresEverything() throws Exception {
    Path store = Files.createDirectories(directory.resolve("store"));
    String settings = "object-store: {directory: store}\n";
    try (FileCluster cluster = new FileCluster(directory, 3, settings)) {
      cluster.home.run("security init --config %s", cluster.config).succeeded();
      cluster.start(1, 2, 3);
      String oldUuid = cluster.awaitHealthy();
      fill(cluster);
      List<String> before = UNCHANGED.stream().map(each -> cluster.run(each).text()).toList();
      cluster.awaitHealthy();
      cluster.recover("--yes").failedWith(ExitCode.FAILED, "in use by another running node");
      cluster.stop(1);
      cluster.run("produce orders lost-3 lost-4");
      cluster.recover("--yes").failedWith(ExitCode.FAILED, "is running at");
      cluster.stop(2, 3);
      DirectoryOperations.deleteTree(cluster.data(2));
      List<Path> oldObjects = DirectoryOperations.list(store.resolve("tier"));

      var files = FileCluster.content(cluster.data(1));
      assertThat(cluster.recover("--dry-run").succeeded().text())
          .contains(oldUuid, "May be missing", "the move of moving:0 ends", "tiered segments")
          .doesNotContain("Known losses");
      assertThat(FileCluster.content(cluster.data(1))).isEqualTo(files);
      cluster.recover("--yes").succeeded();
      assertThat(cluster.recover("--yes").succeeded().text()).contains("already recovered");
      for (Path namespace : oldObjects) {
        DirectoryOperations.deleteTree(namespace);
      }

      var early = cluster.begin(2);
      cluster.start(1);
      early.get(FileCluster.WAIT.toSeconds(), TimeUnit.SECONDS);
      assertThatThrownBy(() -> cluster.start(3)).hasMessageContainingAll(oldUuid, "has replaced");
      DirectoryOperations.deleteTree(cluster.data(3));
      cluster.start(3);
      assertThat(cluster.awaitHealthy()).isNotEqualTo(oldUuid);
      cluster.stop(1);

      assertThat(UNCHANGED.stream().map(each -> cluster.run(each).text())).isEqualTo(before);
      cluster.run("produce jobs four");
      assertThat(cluster.run("queue consume jobs -n 3").lines())
          .containsExactly("two", "three", "four");
      cluster.run("produce orders d e f");
      assertThat(cluster.run("consume orders -g shipping -n 4").lines())
          .containsExactly("c", "d", "e", "f");
      assertThat(cluster.run("consume orders -o 5 -e").lines())
          .as("a reader that had the lost records")
          .containsExactly("d", "e", "f");
    }
  }

  private void fill(FileCluster cluster) throws IOException {
    for (String command :
        List.of(
            "topic create orders",
            "produce orders a b c",
            "offsets commit shipping orders/0=2",
            "queue create jobs --max-length 5",
            "produce jobs one two three",
            "queue consume jobs -n 1",
            "schema register order " + Files.writeString(directory.resolve("o.avsc"), "\"string\""),
            "acl add alice --producer --topic orders",
            "topic create moving",
            "topic create archive --segment-bytes 1MiB --local-retention-bytes 0")) {
      cluster.run(command);
    }
    cluster.run("user create alice --generate");
    for (int i = 0; i < 3; i++) {
      cluster.run("produce archive --compression none " + ("" + i).repeat(600_000));
    }
    Replica replica = cluster.node(1).replica();
    await()
        .atMost(FileCluster.WAIT)
        .until(() ->
            replica.log(replica.view().topic("archive").partition(0)).localStartOffset() == 2);
    beginSlowMove(cluster);
  }

  /** Fills the topic {@code moving} with eight records, and returns the target of its move. */
  static int beginSlowMove(FileCluster cluster) {
    for (int i = 0; i < 8; i++) {
      cluster.run("produce moving --compression none " + ("" + i).repeat(600_000));
    }
    Replica replica = cluster.node(1).replica();
    PartitionId id = replica.view().topic("moving").partition(0);
    int target = replica.placement().raftGroupOf(id).value() % 3 + 1;
    cluster.run("topic move moving:0 --rate 1KiB --no-wait --to-raft-group " + target);
    await()
        .atMost(FileCluster.WAIT)
        .until(() ->
            replica.dataGroup(new RaftGroupId(target)).groupState().partitions().copy(id) != null);
    return target;
  }

  @Test
  void badArgumentsWriteNothing() throws IOException {
    try (FileCluster cluster = new FileCluster(directory, 3, "")) {
      cluster.recover("--offset-gap 0").failedWith(ExitCode.USAGE, "--offset-gap must be 1 to");
      cluster.recover("--yes").failedWith(ExitCode.FAILED, "has no data of a node");
      assertThat(cluster.data(1)).doesNotExist();
    }
  }

  /** The recovered node is down, as it appears to be while it is still opening its client port. */
  @Test
  void anOldNodeThatStartedFirstExitsAtTheFirstCallOfTheRecoveredCluster() throws Exception {
    try (FileCluster cluster = new FileCluster(directory, 3, "raft-groups: 1\n")) {
      cluster.start(1, 2, 3);
      String oldUuid = cluster.awaitHealthy();
      cluster.stop(1, 2, 3);
      cluster.recover("--yes").succeeded();
      cluster.start(1);
      cluster.stop(1);
      var recovered =
          new LocalIdentity(
              directory,
              StoredIdentity.read(cluster.data(1).resolve("raft")),
              ClusterTime.of(InstantSource.system()),
              0);

      cluster.spawn(3);
      ManagedChannel channel =
          PeerDialer.PLAINTEXT
              .withIdentity(recovered)
              .channelTo(NodeConfig.load(cluster.config, 3).endpoint())
              .build();
      // The node may exit before its response is sent, so only the exit counts.
      try (var calls = Executors.newSingleThreadScheduledExecutor()) {
        var old = ClusterServiceGrpc.newFutureStub(channel).withWaitForReady();
        var _ =
            calls.scheduleWithFixedDelay(
                () -> {
                  var _ = old.describeCluster(DescribeClusterRequest.getDefaultInstance());
                },
                0,
                1,
                TimeUnit.SECONDS);
        assertThat(cluster.awaitExit(3, FatalHandler.EXIT_STATUS))
            .contains(oldUuid, "has replaced");
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
