package dev.funes.cli;

import static dev.funes.cli.TieredTopic.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.KeyQuery;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.TopicPartition;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.filter.Filter;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.Isolation;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.Record;
import dev.funes.proto.v1.RecordSelector;
import dev.funes.record.Compression;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.testing.FreePorts;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads through block filters return what a full scan does, whatever has happened to the log or the
 * cache. One of the two nodes has no replica, and the cache is so small that it uses files and
 * evicts.
 */
@Tag("slow")
class SelectiveReadsTest {
  private static final String TIERED = "tiered";
  private static final String COMPACTED = "compacted";
  private static final int ROUND_RECORDS = 5_000;

  @TempDir Path directory;

  private final long seed = Long.getLong("funes.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final RandomRecords records = new RandomRecords(random);
  private List<FunesNode> nodes = List.of();
  private List<ManagedChannel> channels = List.of();
  private Admin admin;
  private int damagedFiles;

  @AfterEach
  void stop() {
    admin.close();
    channels.forEach(ManagedChannel::shutdownNow);
    nodes.parallelStream().forEach(FunesNode::close);
  }

  @Test
  void everySelectiveReadEqualsAScan() throws Throwable {
    System.out.println("funes.seed=" + seed);
    start(config("original"));
    create();
    run("topic create compacted --compact --segment-age 1s");
    run("topic alter compacted --config min.cleanable.dirty.ratio=0");
    writeAndCompare(COMPACTED);
    List<Executable> events =
        Arrays.asList(
            this::transact,
            this::compact,
            this::trim,
            this::move,
            this::offload,
            this::recreate,
            this::damage);
    Collections.shuffle(events, random);
    for (Executable event : events) {
      event.execute();
    }
    assertThat(damagedFiles).isPositive();
    restore();
  }

  private void create() {
    run("topic create tiered --segment-bytes 1MiB");
    writeAndCompare(TIERED);
  }

  private void transact() {
    String topic = records.any(List.of(TIERED, COMPACTED));
    try (var producer = TransactionalProducer.open(client(), "writer")) {
      for (boolean commits : List.of(false, true)) {
        Transaction transaction = producer.begin();
        IntStream.range(0, 1_000)
            .forEach(_ -> transaction.send(records.record(topic, true), (_, _) -> {}));
        transaction.flush();
        compare(topic);
        if (commits) {
          transaction.commit();
        } else {
          transaction.abort();
        }
        await().atMost(PATIENCE).until(() -> log(topic).stableOffset() == log(topic).endOffset());
      }
    }
    compare(topic);
  }

  private void compact() {
    long generation = log(COMPACTED).lastGeneration();
    writeAndCompare(COMPACTED);
    await()
        .atMost(PATIENCE)
        .until(() -> {
          run("produce compacted --key roll x");
          return log(COMPACTED).lastGeneration() > generation;
        });
    compare(COMPACTED);
  }

  private void trim() {
    run("topic trim tiered --yes --offset " + random.nextInt(1, ROUND_RECORDS / 2));
    compare(TIERED);
    FetchRequest.Builder removed = request(TIERED, 0, Long.MAX_VALUE);
    removed.getSelectorBuilder().setField(RecordSelector.Field.FIELD_KEY);
    assertThat(
            LogServiceGrpc.newBlockingStub(records.any(channels))
                .fetch(removed.build())
                .next()
                .hasOutOfRange())
        .isTrue();
  }

  private void move() {
    int source = admin.describeTopic(TIERED).partitions().getFirst().raftGroup();
    admin.partitionMoves().start(Map.of(new TopicPartition(TIERED, 0), 3 - source), 0);
    await().atMost(PATIENCE).until(() -> admin.partitionMoves().list().isEmpty());
    compare(TIERED);
  }

  private void offload() {
    writeAndCompare(TIERED);
    run("topic alter tiered --local-retention 0s");
    await().atMost(PATIENCE).until(() -> log(TIERED).remoteBytes() > 0);
    compare(TIERED);
    damage();
  }

  private void recreate() {
    admin.forceDeleteTopic(TIERED);
    create();
  }

  private void damage() {
    for (int kind = 0; kind < 3; kind++) {
      List<File> files =
          nodes.stream()
              .map(node -> node.config().data().resolve("filters.tmp").toFile().listFiles())
              .filter(Objects::nonNull)
              .flatMap(Stream::of)
              .toList();
      damagedFiles += files.size();
      for (File file : files) {
        try (var content = new RandomAccessFile(file, "rw")) {
          long length = content.length();
          content.setLength(length / 8);
          if (kind == 0) {
            content.setLength(length); // Zeros would hide records.
          } else if (kind == 1) {
            Files.deleteIfExists(file.toPath());
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      compare(TIERED);
    }
  }

  /** The restored topic gets other records at offsets for which old files exist. */
  private void restore() throws IOException {
    run("backup create");
    writeAndCompare(TIERED);
    stop();
    Path config = config("restored");
    Cli.runExactly(
            new byte[0],
            "restore",
            "latest",
            "--all-nodes",
            "--store",
            directory.resolve("original-store").toString(),
            "--config",
            config.toString())
        .succeeded();
    for (int node = 1; node <= 2; node++) {
      Path old = Files.createDirectories(directory.resolve("original-" + node + "/filters.tmp"));
      Files.move(old, directory.resolve("restored-" + node + "/filters.tmp"));
    }
    start(config);
    writeAndCompare(TIERED);
  }

  /** Writes batches of one to a thousand records. */
  private void writeAndCompare(String topic) {
    try (Producer producer = Producer.open(client())) {
      for (int written = 0; written < ROUND_RECORDS; ) {
        int count = 1 << random.nextInt(11);
        producer
            .appendAtomically(
                new TopicPartition(topic, 0),
                Stream.generate(() -> records.record(topic, topic.equals(COMPACTED)))
                    .limit(count)
                    .toList())
            .join();
        written += count;
      }
    }
    compare(topic);
  }

  private void compare(String topic) {
    long start = log(topic).logStartOffset();
    long end = log(topic).endOffset();
    for (Isolation isolation :
        List.of(Isolation.ISOLATION_READ_UNCOMMITTED, Isolation.ISOLATION_READ_COMMITTED)) {
      FetchRequest.Builder scan = request(topic, start, end).setIsolation(isolation);
      List<Record> before = fetch(scan);
      Map<Predicate<Record>, List<Record>> results = new LinkedHashMap<>();
      for (int i = 0; i < 8; i++) {
        RandomRecords.Query query = records.queryFor(records.sample(before));
        long from = random.nextBoolean() ? start : random.nextLong(start, end);
        long until = random.nextBoolean() ? end : random.nextLong(from, end);
        List<Record> found =
            fetch(
                request(topic, from, until).setIsolation(isolation).setSelector(query.selector()));
        results.put(
            each ->
                each.getOffset() >= from && each.getOffset() < until && query.selects().test(each),
            found.stream().filter(query.selects()).toList());
      }
      if (isolation == Isolation.ISOLATION_READ_COMMITTED) {
        compareLookups(topic, before);
      }
      ByteString key = records.sample(before).getKey();
      results.put(
          each -> each.getKey().equals(key),
          fetch(scan.clone().setFilter(Filter.keyIs(key.toByteArray()))));
      // Compaction may remove records at any time.
      List<Record> after = topic.equals(COMPACTED) ? fetch(scan) : before;
      results.forEach((selects, found) -> {
        assertThat(missing(after.stream().filter(selects).toList(), found))
            .as("skipped, seed %d", seed)
            .isEmpty();
        assertThat(missing(found, before.stream().filter(selects).toList()))
            .as("surplus, seed %d", seed)
            .isEmpty();
        assertThat(found.stream().mapToLong(Record::getOffset).toArray())
            .isEqualTo(found.stream().mapToLong(Record::getOffset).sorted().distinct().toArray());
      });
    }
  }

  /** A lookup at a past offset may refuse, but only if it finds no record. */
  private void compareLookups(String topic, List<Record> all) {
    ByteString key = records.sample(all).getKey();
    KeyQuery latest = KeyQuery.of(topic, key.toByteArray());
    long past = records.any(all).getOffset();
    for (long cut : List.of(Long.MAX_VALUE, past)) {
      Optional<Record> last =
          all.stream()
              .filter(each -> each.hasKey() && each.getKey().equals(key) && each.getOffset() < cut)
              .reduce((_, later) -> later);
      try {
        assertThat(
                admin
                    .get(cut == past ? latest.at(new LogPosition.At(cut)) : latest)
                    .map(ConsumedRecord::offset))
            .as("seed %d", seed)
            .isEqualTo(last.filter(Record::hasValue).map(Record::getOffset));
      } catch (FunesException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(cut == past && (last.isEmpty() || topic.equals(COMPACTED)))
            .as("seed %d", seed)
            .isTrue();
      }
    }
  }

  private static List<Long> missing(List<Record> expected, List<Record> actual) {
    return expected.stream()
        .filter(Predicate.not(new HashSet<>(actual)::contains))
        .map(Record::getOffset)
        .toList();
  }

  private static FetchRequest.Builder request(String topic, long from, long until) {
    var request = FetchRequest.newBuilder().setFormat(FetchFormat.FETCH_FORMAT_RECORDS);
    request.addPartitionsBuilder().setTopic(topic).setOffset(from).setUntilOffset(until);
    return request;
  }

  private List<Record> fetch(FetchRequest.Builder request) {
    List<FetchResponse> responses = new ArrayList<>();
    LogServiceGrpc.newBlockingStub(records.any(channels))
        .withDeadlineAfter(PATIENCE)
        .fetch(request.build())
        .forEachRemaining(responses::add);
    assertThat(responses.getLast().hasEndReached()).as("%s", responses.getLast()).isTrue();
    return responses.stream().flatMap(each -> each.getRecords().getRecordsList().stream()).toList();
  }

  private PartitionLog log(String topic) {
    return nodes.stream()
        .map(FunesNode::replica)
        .map(replica -> replica.log(replica.view().topic(topic).partition(0)))
        .filter(Objects::nonNull)
        .findAny()
        .orElseThrow();
  }

  private Path config(String name) throws IOException {
    List<Integer> ports = FreePorts.pick(4);
    Files.createDirectories(directory.resolve(name + "-store"));
    return Files.writeString(
        directory.resolve(name + ".yaml"),
        """
        cluster: %s
        data: %s-{id}
        replication-factor: 1
        raft-groups: 2
        block-filter-bytes: 160KiB
        object-store: {directory: %s-store}
        nodes:
          - {id: 1, host: 127.0.0.1, port: %d, raft-port: %d}
          - {id: 2, host: 127.0.0.1, port: %d, raft-port: %d}
        """
            .formatted(
                name,
                directory.resolve(name),
                name,
                ports.get(0),
                ports.get(1),
                ports.get(2),
                ports.get(3)));
  }

  private void start(Path config) {
    nodes =
        NodeConfig.loadAll(config, false).stream()
            .map(each ->
                CompletableFuture.supplyAsync(
                    () -> FunesNode.start(each, (why, _) -> System.err.println(why)),
                    Thread::startVirtualThread))
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    channels =
        nodes.stream()
            .map(node -> ManagedChannelBuilder.forTarget(address(node)).usePlaintext().build())
            .toList();
    admin = Admin.open(client());
    run("cluster status --wait-healthy");
  }

  private ClientConfig client() {
    return ClientConfig.builder()
        .servers(address(records.any(nodes)))
        .requestTimeout(PATIENCE)
        .compression(records.any(List.of(Compression.values())))
        .build();
  }

  private void run(String command) {
    new Cli(address(nodes.getFirst()))
        .run((command + " --timeout 120s").split(" ", -1))
        .succeeded();
  }

  private static String address(FunesNode node) {
    return node.config().endpoint().clientAddress();
  }
}
