package dev.funes.server.config;

/** Thrown if the configuration is unreadable or invalid. The message names the file or variable. */
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ConfigException(String message) {
    super(message);
  }

  ConfigException(String message, Throwable cause) {
    super(message, cause);
  }
}
