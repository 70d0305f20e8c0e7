package dev.funes.client;

/** Finds reply topics, and creates those that are missing. Thread-safe; the caller blocks. */
final class ReplyTopics {
  private final Admin admin;

  ReplyTopics(Admin admin) {
    this.admin = admin;
  }

  /**
   * Creates the reply topic if it is missing, with the partition count of the request topic.
   *
   * @throws FunesException UNKNOWN_TOPIC if the request topic does not exist; INVALID_ARGUMENT
   */
  void ensure(String topic, String replyTopic) {
    int partitionCount = admin.topic(topic).partitionCount();
    if (exists(replyTopic)) {
      return;
    }
    try {
      var unused = admin.createTopic(replyTopic, partitionCount, TopicSettings.DEFAULTS);
    } catch (FunesException e) {
      if (e.code() != ErrorCode.TOPIC_EXISTS) {
        throw e;
      }
      // Another client created it first.
    }
  }

  boolean exists(String topic) {
    try {
      var unused = admin.topic(topic);
      return true;
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_TOPIC) {
        return false;
      }
      throw e;
    }
  }
}
