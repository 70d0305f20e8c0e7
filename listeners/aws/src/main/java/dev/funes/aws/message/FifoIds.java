package dev.funes.aws.message;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import java.util.Optional;
import java.util.regex.Pattern;

/** The ids of messages in FIFO queues and topics. */
public final class FifoIds {
  private static final Pattern ID = Pattern.compile("[!-~]{1,128}");

  private FifoIds() {}

  /** Reads MessageGroupId or MessageDeduplicationId. Throws InvalidParameterValue. */
  public static Optional<String> read(ActionParams params, String name) {
    Optional<String> id = params.text(name);
    if (id.isPresent() && !isValid(id.get())) {
      throw AwsException.invalid(
          "%s must be 1 to 128 ASCII letters, digits or punctuation marks, was %s"
              .formatted(name, AwsText.quoted(id.get())));
    }
    return id;
  }

  public static boolean isValid(String id) {
    return ID.matcher(id).matches();
  }

  /** Returns 20 digits that grow with the offset in a partition. */
  public static String sequenceNumber(long offset) {
    String digits = Long.toString(offset);
    return "1" + "0".repeat(19 - digits.length()) + digits;
  }
}
