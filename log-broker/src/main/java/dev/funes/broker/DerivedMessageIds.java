package dev.funes.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;
import java.util.regex.Pattern;

/** The ids that SQS and SNS show for a record that has none. They depend only on its position. */
public final class DerivedMessageIds {
  private static final Pattern FORMAT = Pattern.compile("[0-9a-f-]{14}3[0-9a-f-]{21}");

  private DerivedMessageIds() {}

  /** The id that an SQS consumer sees. */
  public static String inTopic(long topicId, int partition, long offset) {
    return uuid(topicId + "/" + partition + "/" + offset);
  }

  /** The id that an exchange's internal queue gives a record that it forwards. */
  public static String inQueue(long queueId, int partition, long offset) {
    return uuid(queueId + ":" + partition + ":" + offset);
  }

  /** False if the id cannot be a derived one, because it is not a UUID of version 3. */
  public static boolean mayBeDerived(String id) {
    return FORMAT.matcher(id).matches();
  }

  private static String uuid(String position) {
    return UUID.nameUUIDFromBytes(position.getBytes(UTF_8)).toString();
  }
}
