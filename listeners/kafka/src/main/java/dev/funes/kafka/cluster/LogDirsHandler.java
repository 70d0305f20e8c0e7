package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.cluster.PartitionId;
import dev.funes.kafka.api.KafkaRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;

/** Handles DescribeLogDirs. A node has one log directory, which is its data directory. */
final class LogDirsHandler {
  private final Broker broker;

  LogDirsHandler(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<DescribeLogDirsResponseData> handle(
      KafkaRequest request, DescribeLogDirsRequestData data) {
    return broker
        .topology()
        .storage(request.context())
        .thenApply(storage -> {
          DescribeLogDirsResult result =
              new DescribeLogDirsResult()
                  .setLogDir(storage.directory().toAbsolutePath().toString())
                  .setTotalBytes(storage.totalBytes())
                  .setUsableBytes(storage.freeBytes());
          PartitionSelection.of(
                  broker.view(),
                  data.topics(),
                  DescribableLogDirTopic::topic,
                  DescribableLogDirTopic::partitions)
              .forEach((name, partitions) -> {
                DescribeLogDirsTopic topic = new DescribeLogDirsTopic().setName(name);
                for (PartitionId partition : partitions) {
                  Long bytes = storage.partitionBytes().get(partition);
                  if (bytes != null) {
                    topic
                        .partitions()
                        .add(
                            new DescribeLogDirsPartition()
                                .setPartitionIndex(partition.partition())
                                .setPartitionSize(bytes));
                  }
                }
                if (!topic.partitions().isEmpty()) {
                  result.topics().add(topic);
                }
              });
          return new DescribeLogDirsResponseData().setResults(List.of(result));
        });
  }
}
