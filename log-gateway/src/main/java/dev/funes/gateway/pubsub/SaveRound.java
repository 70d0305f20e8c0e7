package dev.funes.gateway.pubsub;

import static dev.funes.gateway.forward.BlockingCalls.await;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.SavedPosition;
import dev.funes.proto.v1.SavedSummary;
import dev.funes.proto.v1.TableRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Saves what persistent sessions need of a topic up to an offset, and deletes the saved messages
 * that none needs. The stored offset moves last, so a round that fails can be repeated. It blocks.
 * Not thread-safe.
 */
final class SaveRound {
  private interface SummaryAction {
    void accept(int index, SavedSummary summary) throws InterruptedException;
  }

  private final SharedFeeds node;
  private final String virtualHost;
  private final long topicId;
  private final SavedMessages saved;
  private final List<TableRow> unwritten = new ArrayList<>();

  /** By their index among the messages before the stored offset, to which the round adds none. */
  private final BitSet needed = new BitSet();

  /** Those of them that a session waits for, whether or not they have expired. */
  private final BitSet awaited = new BitSet();

  private SavedPosition position = SavedPosition.getDefaultInstance();
  private long unwrittenBytes;
  private long shardBytes;
  private long dropped;
  private long expired;

  SaveRound(SharedFeeds node, String virtualHost, long topicId) {
    this.node = node;
    this.virtualHost = virtualHost;
    this.topicId = topicId;
    this.saved = new SavedMessages(node.broker.rows(), topicId);
  }

  /** Returns the offset before which retention may remove records. */
  long run(long wanted) throws InterruptedException {
    SavedMessages.State state = await(saved.state());
    position = state.position();
    shardBytes = state.shardBytes();
    await(node.broker.catalog().sync());
    TopicLog log = node.log(virtualHost);
    if (log == null || log.topic().topicId() != topicId) {
      forEachSaved(Long.MAX_VALUE, (_, summary) -> write(saved.deletes(summary)));
      await(saved.change(position, null, unwritten));
      return 0;
    }
    long from = position.getOffset();
    long until = Math.max(from, wanted);
    // A subscription that the scan misses is confirmed later, and is owed no earlier record.
    long end = await(log.endOffset());
    var sessions = new LaggingSessions(node.broker, virtualHost, log.topic(), until);
    for (SessionNeeds needs = sessions.nextBatch(); needs != null; needs = sessions.nextBatch()) {
      markNeeded(needs, from);
      copy(needs, log, Math.max(from, needs.firstOffset()), until);
    }
    forEachSaved(from, this::deleteIfUnneeded);
    flush(Math.max(until, Math.min(end, sessions.firstOffset())));
    node.meters.full.increment((double) dropped);
    node.meters.expired.increment((double) expired);
    return position.getOffset();
  }

  private void markNeeded(SessionNeeds needs, long until) throws InterruptedException {
    forEachSaved(
        until,
        (index, summary) -> {
          for (SessionNeeds.Session session : needs.waitingFor(summary)) {
            awaited.set(index);
            if (!session.hasExpired(summary, node.clock.expiryMillis())) {
              needed.set(index);
              session.charge(summary);
            }
          }
        });
  }

  private void deleteIfUnneeded(int index, SavedSummary summary) throws InterruptedException {
    if (!needed.get(index)) {
      expired += awaited.get(index) ? 1 : 0;
      write(saved.deletes(summary));
    }
  }

  private void copy(SessionNeeds needs, TopicLog log, long from, long until)
      throws InterruptedException {
    for (long offset = from; offset < until; ) {
      FeedPage page = await(log.read(offset, node.meters.skipped));
      for (TopicRecord record : page.records()) {
        if (record.offset() < until && record.qos() > 0) {
          copy(needs, record);
        }
      }
      offset = page.next();
    }
  }

  private void copy(SessionNeeds needs, TopicRecord record) throws InterruptedException {
    SavedSummary summary = summary(record);
    Set<SessionNeeds.Session> waiting = needs.waitingFor(summary);
    int matched = waiting.size();
    waiting.removeIf(each -> each.hasExpired(summary, node.clock.expiryMillis()));
    if (waiting.stream().noneMatch(each -> each.hasRoom(shardBytes))) {
      dropped += waiting.size();
      expired += matched - waiting.size();
      return;
    }
    ByteString encoded = SavedMessages.encode(record);
    SavedSummary sized = summary.toBuilder().setBytes(encoded.size()).build();
    waiting.forEach(each -> each.charge(sized));
    write(saved.puts(sized, encoded));
  }

  private static SavedSummary summary(TopicRecord record) {
    var summary =
        SavedSummary.newBuilder()
            .setOffset(record.offset())
            .setTimestampMillis(record.timestampMillis())
            .setExpiresAtMillis(record.expiresAtMillis());
    record
        .keys()
        .forEach(key ->
            summary.addRoutingKeys(
                key.text()
                    .substring(0, Math.min(key.text().length(), TopicRecord.KEY_LENGTH_MAX))));
    return summary.build();
  }

  private void forEachSaved(long until, SummaryAction action) throws InterruptedException {
    int index = 0;
    for (long from = 0; from < until; ) {
      List<SavedSummary> page = await(saved.summaries(from, until));
      for (SavedSummary summary : page) {
        action.accept(index++, summary);
      }
      from = page.isEmpty() ? until : page.getLast().getOffset() + 1;
    }
  }

  private void write(List<TableRow> rows) throws InterruptedException {
    for (TableRow row : rows) {
      unwritten.add(row);
      unwrittenBytes += row.getSerializedSize();
      if (unwrittenBytes >= SavedMessages.PAGE_BYTES_MAX) {
        flush(position.getOffset());
        shardBytes = await(saved.state()).shardBytes();
      }
    }
  }

  private void flush(long offset) throws InterruptedException {
    SavedPosition next =
        SavedPosition.newBuilder()
            .setVirtualHost(virtualHost)
            .setTopicId(topicId)
            .setOffset(offset)
            .setWrittenAtMillis(node.clock.millis())
            .setNonce(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
            .build();
    await(saved.change(position, next, unwritten));
    position = next;
    unwritten.clear();
    unwrittenBytes = 0;
  }
}
