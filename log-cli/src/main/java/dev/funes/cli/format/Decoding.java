package dev.funes.cli.format;

import org.jspecify.annotations.Nullable;

/** What {@code --decode} has done to the records that are printed. */
public interface Decoding {
  /** For a command without the option. */
  Decoding NONE =
      new Decoding() {
        @Override
        public boolean isGiven() {
          return false;
        }

        @Override
        public String origin(byte @Nullable [] part) {
          return "";
        }
      };

  boolean isGiven();

  /**
   * Returns the origin of this very array as a JSON object, or an empty string if it is not
   * decoded.
   */
  String origin(byte @Nullable [] part);
}
