package dev.funes.mirror;

import java.util.Objects;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** A failure of the source, or a mirror that is not in the state that an operation needs. */
public final class MirrorException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** What went wrong. */
  public enum Kind {
    UNREACHABLE,
    DENIED,
    NOT_FOUND,
    OTHER
  }

  private final Kind kind;

  MirrorException(String message) {
    this(Kind.OTHER, message, null);
  }

  MirrorException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** Explains a failure of Kafka's clients. */
  static MirrorException ofSource(String address, Throwable failure) {
    Kind kind =
        switch (failure) {
          case RetriableException _ -> Kind.UNREACHABLE;
          case AuthenticationException _, AuthorizationException _ -> Kind.DENIED;
          default -> Kind.OTHER;
        };
    return new MirrorException(
        kind, "cannot read the source at " + address + ": " + reason(failure), failure);
  }

  /** Joins the message of a failure and that of its root cause. */
  static String reason(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String own =
        Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
    return root.getMessage() == null || own.contains(root.getMessage())
        ? own
        : own + ": " + root.getMessage();
  }

  public Kind kind() {
    return kind;
  }
}
