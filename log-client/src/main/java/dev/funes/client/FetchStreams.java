package dev.funes.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks a consumer's open Fetch streams and the one that reads each partition. Responses for a
 * partition from any other stream must be ignored.
 *
 * <p>Only the consumer's thread uses it.
 */
final class FetchStreams {
  private final Set<FetchStream> open = new LinkedHashSet<>();
  private final Map<TopicPartition, FetchStream> readers = new HashMap<>();

  void add(FetchStream stream) {
    open.add(stream);
    stream.partitions.forEach(partition -> readers.put(partition, stream));
  }

  boolean isOpen(FetchStream stream) {
    return open.contains(stream);
  }

  int count() {
    return open.size();
  }

  boolean isReader(FetchStream stream, TopicPartition partition) {
    return readers.get(partition) == stream;
  }

  boolean hasReader(TopicPartition partition) {
    return readers.containsKey(partition);
  }

  List<TopicPartition> readBy(FetchStream stream) {
    return stream.partitions.stream().filter(each -> isReader(stream, each)).toList();
  }

  /** The partitions whose streams were opened before this time and are still open. */
  List<TopicPartition> readSince(long nanos) {
    return open.stream()
        .filter(stream -> stream.openedNanos - nanos < 0)
        .flatMap(stream -> readBy(stream).stream())
        .toList();
  }

  /** Removes an ended stream and returns the partitions that it was reading. */
  List<TopicPartition> remove(FetchStream stream) {
    List<TopicPartition> read = readBy(stream);
    open.remove(stream);
    read.forEach(readers::remove);
    return read;
  }

  void cancel(FetchStream stream) {
    var unused = remove(stream);
    stream.cancel();
  }

  void cancelAll() {
    open.forEach(FetchStream::cancel);
    open.clear();
    readers.clear();
  }

  /** Stops reading a partition without interrupting the others on its stream. */
  void leave(TopicPartition partition) {
    FetchStream stream = readers.remove(partition);
    if (stream != null && readBy(stream).isEmpty()) {
      cancel(stream);
    }
  }

  /** Cancels a partition's stream, so that the partition can be read from another position. */
  void cancelReaderOf(TopicPartition partition) {
    FetchStream stream = readers.get(partition);
    if (stream != null) {
      cancel(stream);
    }
  }

  /** Stops reading all other partitions. */
  void retain(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : List.copyOf(readers.keySet())) {
      if (!partitions.contains(partition)) {
        leave(partition);
      }
    }
  }

  /**
   * Cancels the streams that differ from the desired layout: those that go to the wrong node, carry
   * partitions that are no longer read, or share a node with another stream.
   *
   * @param best the partitions to read from each node
   */
  void cancelMismatched(Map<ServerAddress, List<TopicPartition>> best) {
    Map<ServerAddress, Set<TopicPartition>> wanted = new HashMap<>();
    best.forEach((address, partitions) -> wanted.put(address, new HashSet<>(partitions)));
    for (FetchStream stream : new ArrayList<>(open)) {
      if (!new HashSet<>(stream.partitions).equals(wanted.get(stream.address))
          || readBy(stream).size() != stream.partitions.size()) {
        cancel(stream);
      }
    }
  }
}
