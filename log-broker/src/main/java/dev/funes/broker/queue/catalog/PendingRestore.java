package dev.funes.broker.queue.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueueRestoreApi;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.BeginQueueRestoreRequest;
import dev.funes.proto.v1.Mirror;
import dev.funes.proto.v1.Queue;

/**
 * A queue whose restore is not finished. Its catalog entry owns rows, but nothing runs or lists it.
 *
 * @param request as it was checked and completed
 */
public record PendingRestore(CatalogEntry entry, BeginQueueRestoreRequest request) {
  /** Throws UNKNOWN_QUEUE unless the id is that of an unfinished restore. */
  public static PendingRestore require(Catalog catalog, long id) {
    CatalogEntry entry = catalog.get(id);
    if (entry == null || entry.key().kind() != CatalogKind.QUEUE_RESTORE) {
      throw ended(id);
    }
    return new PendingRestore(entry, parse(BeginQueueRestoreRequest.parser(), entry));
  }

  /** A restore of another topic gives the same error, which reveals nothing about it. */
  public static PendingRestore require(Catalog catalog, String topic, long id) {
    PendingRestore found = require(catalog, id);
    if (!found.request.getQueue().getTopic().equals(topic)) {
      throw ended(id);
    }
    return found;
  }

  private static BrokerException ended(long id) {
    return new BrokerException(
        BrokerErrors.of(
                ErrorCode.UNKNOWN_QUEUE,
                "restore "
                    + id
                    + " has ended: another restore of its queue has begun, or its topic was deleted")
            .withField("restore_id"));
  }

  /**
   * Rejects a new queue on a topic that is being restored. A worker that declares its queue again
   * would otherwise get an empty state, and with it every settled record.
   */
  static void requireNotRestoring(Catalog catalog, String topic) {
    CatalogEntry mark = catalog.get(CatalogKind.MIRROR, topic);
    if (mark != null
        && parse(Mirror.parser(), mark)
            .getOrigin()
            .getSourceId()
            .startsWith(QueueRestoreApi.SOURCE_PREFIX)) {
      throw new BrokerException(
          BrokerErrors.unavailable(
              "topic "
                  + topic
                  + " takes no new queue until 'funes topic restore' has finished it"));
    }
  }

  /** The queue as it will be, without its policies. */
  public Queue queue() {
    return request.getQueue().toBuilder().setQueueId(entry.id()).build();
  }

  private static <T> T parse(Parser<T> parser, CatalogEntry entry) {
    try {
      return parser.parseFrom(entry.value());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot read the catalog entry " + entry.key(), e);
    }
  }
}
