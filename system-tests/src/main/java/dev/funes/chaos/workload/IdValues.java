package dev.funes.chaos.workload;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Values that start with their record's id, which determines the rest. */
enum IdValues {
  SMALL(900),
  LARGE(16 << 10);

  static final long CORRUPT = -1;

  private final int bytesMax;

  IdValues(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** The value is ASCII text, so that every protocol can carry it. */
  String text(long id) {
    SplittableRandom random = new SplittableRandom(id);
    byte[] filler = new byte[random.nextInt(bytesMax * 3 / 4)];
    random.nextBytes(filler);
    return id + " " + Base64.getEncoder().encodeToString(filler);
  }

  byte[] bytes(long id) {
    return text(id).getBytes(StandardCharsets.US_ASCII);
  }

  long id(byte @Nullable [] value) {
    return value == null ? CORRUPT : id(new String(value, StandardCharsets.US_ASCII));
  }

  long id(String value) {
    try {
      long id = Long.parseLong(value.split(" ", 2)[0]);
      return value.equals(text(id)) ? id : CORRUPT;
    } catch (NumberFormatException e) {
      return CORRUPT;
    }
  }
}
