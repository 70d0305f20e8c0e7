package dev.funes.gateway.consume;

import dev.funes.gateway.Message;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.Record;
import org.jspecify.annotations.Nullable;

/** A delivery that a client has not settled yet. */
final class UnsettledDelivery implements ReceivedMessage {
  final ConsumerHolder holder;
  final Receipt receipt;
  private final int deliveryCount;
  private final long timestampMillis;
  private @Nullable Record record;

  UnsettledDelivery(ConsumerHolder holder, Delivery delivery) {
    this.holder = holder;
    this.receipt = delivery.getReceipt();
    this.deliveryCount = delivery.getDeliveryCount();
    this.timestampMillis = delivery.getRecord().getTimestampMillis();
    this.record = delivery.getRecord();
  }

  @Override
  public Message takeMessage() {
    Record taken = record;
    if (taken == null) {
      throw new IllegalStateException("the message has already been taken");
    }
    record = null;
    return Message.of(taken, queue());
  }

  @Override
  public String queue() {
    return holder.queue();
  }

  @Override
  public int deliveryCount() {
    return deliveryCount;
  }

  @Override
  public long timestampMillis() {
    return timestampMillis;
  }
}
