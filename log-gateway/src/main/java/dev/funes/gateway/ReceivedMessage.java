package dev.funes.gateway;

/** A message that a client holds until it passes it to {@link GatewayClient#settle}. */
public interface ReceivedMessage {
  /** Decodes the message. Call it once: after that, this object no longer holds its bytes. */
  Message takeMessage();

  /** The name of the queue, as the client knows it. */
  String queue();

  /** 1 for the first delivery. */
  int deliveryCount();

  /** The record's timestamp. */
  long timestampMillis();
}
