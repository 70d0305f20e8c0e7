package dev.funes.broker;

import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.DeadLetterPolicy.Action;
import java.util.Optional;

/** Parses and prints the action and target of a dead-letter policy. Thread-safe. */
public final class DeadLetterSyntax {
  /** The accepted forms, for error messages. */
  public static final String FORMS = "keep, discard, queue:NAME or exchange:NAME";

  private DeadLetterSyntax() {}

  /** Returns an empty result if the text has none of the forms. The target is not validated. */
  public static Optional<DeadLetterPolicy> parse(String text) {
    int target = text.contains(":") ? text.indexOf(':') + 1 : text.length();
    var policy = DeadLetterPolicy.newBuilder().setTarget(text.substring(target));
    return switch (text.substring(0, target)) {
      case "keep" -> Optional.of(policy.setAction(Action.KEEP).build());
      case "discard" -> Optional.of(policy.setAction(Action.DISCARD).build());
      case "queue:" -> Optional.of(policy.setAction(Action.TO_QUEUE).build());
      case "exchange:" -> Optional.of(policy.setAction(Action.TO_EXCHANGE).build());
      default -> Optional.empty();
    };
  }

  public static String format(DeadLetterPolicy policy) {
    return switch (policy.getAction()) {
      case ACTION_UNSPECIFIED, KEEP -> "keep";
      case DISCARD -> "discard";
      case TO_QUEUE -> "queue:" + policy.getTarget();
      case TO_EXCHANGE -> "exchange:" + policy.getTarget();
      case UNRECOGNIZED -> "unknown";
    };
  }

  /** True if the policy forwards dead letters to a queue or an exchange. */
  public static boolean hasTarget(DeadLetterPolicy policy) {
    return policy.getAction() == DeadLetterPolicy.Action.TO_EXCHANGE
        || policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE;
  }
}
