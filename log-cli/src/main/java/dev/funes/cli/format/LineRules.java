package dev.funes.cli.format;

/** What happens to lines that an editor may have saved. */
@FunctionalInterface
public interface LineRules {
  /** Keeps every byte. */
  LineRules RAW = () -> true;

  /** Called for each line that ends with CR LF. */
  boolean keepsCarriageReturn();

  /** Called with the first bytes of the input. Returns how many of them to skip. */
  default int markLength(byte[] bytes, int length) throws BadInputException {
    return 0;
  }

  /** Called for each record. */
  default void read(InputRecord line) throws BadInputException {}

  /** Called if the input has no line feed but a carriage return in its middle. */
  default void foundOnlyCarriageReturns() throws BadInputException {}
}
