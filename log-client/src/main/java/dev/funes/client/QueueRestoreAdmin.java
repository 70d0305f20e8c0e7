package dev.funes.client;

import dev.funes.proto.v1.BeginQueueRestoreRequest;
import dev.funes.proto.v1.FinishQueueRestoresRequest;
import dev.funes.proto.v1.QueueRestoreServiceGrpc;
import dev.funes.proto.v1.QueueStatePage;
import dev.funes.proto.v1.WriteQueueStateRequest;
import java.util.List;

/**
 * Creates queues with the state that they had in a backup, as {@code funes topic restore} does. Its
 * arguments are encoded messages of {@code queue_restore.proto}. Obtain it from {@link
 * QueueAdmin#restores}. It fails until {@link Admin#upgradeCluster} has enabled it. Thread-safe.
 */
public final class QueueRestoreAdmin {

  private final UnaryCalls calls;

  QueueRestoreAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /**
   * Stores the definition of a queue that does not exist until {@link #finish}.
   *
   * @param request a {@code BeginQueueRestoreRequest}
   * @return the id of the restore
   * @throws FunesException QUEUE_EXISTS
   */
  public long begin(byte[] request) {
    return calls
        .callSlow(
            QueueRestoreServiceGrpc.getBeginQueueRestoreMethod(),
            EncodedMessages.parse(BeginQueueRestoreRequest.parser(), request, "request"))
        .getRestoreId();
  }

  /**
   * Stores the next page of a partition. It is safe to repeat.
   *
   * @param page a {@code QueueStatePage}
   */
  public void write(String topic, long restoreId, byte[] page) {
    calls.callSlow(
        QueueRestoreServiceGrpc.getWriteQueueStateMethod(),
        WriteQueueStateRequest.newBuilder()
            .setTopic(topic)
            .setRestoreId(restoreId)
            .setPage(EncodedMessages.parse(QueueStatePage.parser(), page, "page"))
            .build());
  }

  /**
   * Makes the queues appear, all or none, and returns them in the same order.
   *
   * @throws FunesException QUEUE_EXISTS; INVALID_ARGUMENT if a partition lacks its last page
   */
  public List<QueueInfo> finish(String topic, List<Long> restoreIds) {
    return calls
        .callSlow(
            QueueRestoreServiceGrpc.getFinishQueueRestoresMethod(),
            FinishQueueRestoresRequest.newBuilder()
                .setTopic(topic)
                .addAllRestoreIds(restoreIds)
                .build())
        .getQueuesList()
        .stream()
        .map(QueueInfo::new)
        .toList();
  }
}
