package dev.funes.gateway.publish;

/** What happens to a message when some of its targets reject it. */
enum AcceptanceRule {
  /**
   * The message fails and nothing is written, because its publisher can handle the error. A full
   * queue fails it only after the other targets have their copies.
   */
  ALL,
  /**
   * The other targets get their copies. The message fails only if its exchange's topic rejects it.
   */
  EACH,
  /** The other targets get their copies. If there are none, the message fails and can wait. */
  ANY
}
