package dev.funes.cli.format;

/** What happens to the carriage return of a Windows line end. */
@FunctionalInterface
public interface LineEnds {
  /** Keeps it as part of the line. */
  LineEnds KEEP_CR = _ -> true;

  /** Called for each line that ends with CR LF; lines count from 1. */
  boolean keepsCarriageReturn(long lineNumber);

  /** Called if the input has no line feed but a carriage return in its middle. */
  default void foundOnlyCarriageReturns() {}
}
