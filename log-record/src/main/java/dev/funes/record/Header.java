package dev.funes.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A record header: a name and a nullable value. A record may have several headers with the same
 * name, and their order is preserved.
 *
 * <p>The value array is not copied and must not be modified. Headers are compared by content.
 */
@SuppressWarnings("ArrayRecordComponent") // bytes without a copy; equality is written out below
public record Header(String name, byte @Nullable [] value) {
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Header header
        && name.equals(header.name)
        && Arrays.equals(value, header.value);
  }

  @Override
  public int hashCode() {
    return 31 * name.hashCode() + Arrays.hashCode(value);
  }

  @Override
  public String toString() {
    return "Header[" + name + ", " + (value == null ? "null" : value.length + " bytes") + "]";
  }
}
