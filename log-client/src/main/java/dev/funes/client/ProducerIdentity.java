package dev.funes.client;

/**
 * The producer id and epoch under which a producer numbers its batches.
 *
 * @param transactionalId empty unless the batches belong to a transaction
 */
record ProducerIdentity(long producerId, short epoch, String transactionalId) {
  ProducerIdentity(long producerId, short epoch) {
    this(producerId, epoch, "");
  }

  boolean isTransactional() {
    return !transactionalId.isEmpty();
  }
}
