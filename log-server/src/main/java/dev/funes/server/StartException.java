package dev.funes.server;

import dev.funes.server.config.ConfigException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a node cannot start. The message is one line for the operator. It names the file,
 * key, directory or port at fault and, where possible, the remedy.
 */
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StartException(String message) {
    this(message, null);
  }

  public StartException(String message, @Nullable Throwable cause) {
    super(message.lines().findFirst().orElse(""), cause);
  }

  /** Runs code that reads the configuration, and converts its errors to this public type. */
  static <T> T onConfigError(Supplier<T> reader) {
    try {
      return reader.get();
    } catch (ConfigException e) {
      throw new StartException(String.valueOf(e.getMessage()), e.getCause());
    }
  }
}
