package dev.funes.utf8;

/** A file is not UTF-8 text. The message follows the file's name, and quotes none of its bytes. */
public final class NotUtf8Exception extends Exception {
  private static final long serialVersionUID = 1;

  NotUtf8Exception(long line) {
    super("is not UTF-8 text (line " + line + "); save it as UTF-8");
  }
}
