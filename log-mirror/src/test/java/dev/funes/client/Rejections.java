package dev.funes.client;

/** Creates a {@link FunesException}, whose constructors are package-private, without a node. */
public final class Rejections {
  private Rejections() {}

  public static FunesException of(ErrorCode code, String message) {
    return new FunesException(code, message);
  }
}
