package dev.funes.security.tls;

import java.nio.file.Path;

/** A certificate or key file cannot be used. The message names the file and quotes no content. */
public final class TlsFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TlsFileException(Path file, String problem) {
    super(file + " " + problem);
  }
}
