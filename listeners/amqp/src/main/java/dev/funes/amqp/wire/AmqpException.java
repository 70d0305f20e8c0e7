package dev.funes.amqp.wire;

import dev.funes.broker.PrintableText;

/** An error that closes a channel or a connection. Its message is the reply text. */
public final class AmqpException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int DETAIL_LENGTH_MAX = 255;

  private final ReplyCode code;

  AmqpException(ReplyCode code, String detail) {
    super(code + " - " + PrintableText.of(detail, DETAIL_LENGTH_MAX), null, false, false);
    this.code = code;
  }

  public ReplyCode code() {
    return code;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
