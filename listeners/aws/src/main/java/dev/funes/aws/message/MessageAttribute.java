package dev.funes.aws.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * One attribute of a message.
 *
 * @param dataType {@code String}, {@code Number} or {@code Binary}, with an optional {@code .label}
 * @param value UTF-8 unless the type is binary; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // bytes without a copy; attributes are not compared
public record MessageAttribute(String name, String dataType, byte[] value) {
  private static final int NAME_LENGTH_MAX = 256;
  private static final int NUMBER_LENGTH_MAX = 256;
  private static final int DIGITS_MAX = 38;
  private static final BigDecimal MAGNITUDE_MIN = new BigDecimal("1e-128");
  private static final BigDecimal MAGNITUDE_MAX = new BigDecimal("1e126");
  private static final Pattern NAME = Pattern.compile("[\\p{L}0-9_.-]+");
  private static final Pattern TYPE = Pattern.compile("(String|Number|Binary)(\\.\\P{Cc}{1,249})?");

  public static MessageAttribute ofText(String name, String text) {
    return new MessageAttribute(name, "String", text.getBytes(UTF_8));
  }

  /** Reads {@code DataType} and the value. Throws InvalidParameterValue. */
  public static MessageAttribute read(String name, ActionParams params) {
    if (!isName(name)) {
      throw invalid(
          name,
          "must have a name of 1 to 256 letters, digits, '_', '-' and single inner periods that does not start with 'AWS.' or 'Amazon.'");
    }
    String type = params.text("DataType").orElse("");
    if (!isType(type)) {
      throw invalid(
          name,
          "must have the DataType String, Number or Binary, with an optional .label; was "
              + AwsText.quoted(type));
    }
    boolean binary = type.startsWith("Binary");
    String field = binary ? "BinaryValue" : "StringValue";
    String text = params.text(field).orElse("");
    if (text.isEmpty() || params.text(binary ? "StringValue" : "BinaryValue").isPresent()) {
      throw invalid(name, "must have a non-empty %s and no other value".formatted(field));
    }
    if (binary) {
      try {
        return new MessageAttribute(name, type, Base64.getDecoder().decode(text));
      } catch (IllegalArgumentException e) {
        throw invalid(name, "has a BinaryValue that is not base64");
      }
    }
    int forbidden = AwsText.firstForbidden(text);
    if (forbidden >= 0) {
      throw invalid(
          name, "contains the character U+%04X, which is not allowed".formatted(forbidden));
    }
    if (type.startsWith("Number") && !isNumber(text)) {
      throw invalid(
          name,
          "must be a number of at most 38 digits, from 1e-128 to 1e126 in magnitude; was "
              + AwsText.quoted(text));
    }
    return new MessageAttribute(name, type, text.getBytes(UTF_8));
  }

  public boolean isBinary() {
    return dataType.startsWith("Binary");
  }

  /** The value, in base64 if it is binary. */
  public String text() {
    return isBinary() ? Base64.getEncoder().encodeToString(value) : new String(value, UTF_8);
  }

  static boolean isName(String name) {
    return name.length() <= NAME_LENGTH_MAX
        && NAME.matcher(name).matches()
        && !name.startsWith(".")
        && !name.endsWith(".")
        && !name.contains("..")
        && !name.regionMatches(true, 0, "AWS.", 0, 4)
        && !name.regionMatches(true, 0, "Amazon.", 0, 7);
  }

  static boolean isType(String type) {
    return TYPE.matcher(type).matches() && AwsText.firstForbidden(type) < 0;
  }

  static boolean isNumber(String text) {
    if (text.length() > NUMBER_LENGTH_MAX) {
      return false;
    }
    try {
      BigDecimal magnitude = new BigDecimal(text).abs();
      return magnitude.signum() == 0
          || (magnitude.compareTo(MAGNITUDE_MIN) >= 0
              && magnitude.compareTo(MAGNITUDE_MAX) <= 0
              && magnitude.stripTrailingZeros().precision() <= DIGITS_MAX);
    } catch (NumberFormatException e) {
      return false;
    }
  }

  private static AwsException invalid(String name, String problem) {
    return AwsException.invalid("the message attribute " + AwsText.quoted(name) + " " + problem);
  }
}
