package dev.funes.broker.dependants;

import dev.funes.broker.Authorizer;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import org.jspecify.annotations.Nullable;

/**
 * What one dependant needs of one aspect of its topic.
 *
 * @param queue the queue through which the dependant reads the topic, if there is one
 * @param reason a clause that follows the name of the dependant
 */
public record TopicConstraint(
    TopicAspect aspect, Kind kind, String dependant, @Nullable Queue queue, String reason) {
  /** When a constraint applies. */
  public enum Kind {
    /** The aspect must have its default, also when the dependant is created. */
    DEFAULT_ONLY,
    /** The aspect must not change. */
    FIXED,
    /** The aspect must not change while the queue has messages that this would affect. */
    FIXED_UNTIL_EMPTY
  }

  /**
   * Gives the dependant and its reason, without the name of a queue that the caller may not see.
   */
  public String explain(Authorizer authorizer, RequestContext context) {
    boolean hidden =
        queue != null
            && !queue.getInternal()
            && !authorizer.allows(context, Operation.DESCRIBE, Resource.group(queue.getName()));
    return (hidden ? "a queue" : dependant) + " " + reason;
  }

  boolean isViolatedBy(Topic topic) {
    return kind == Kind.DEFAULT_ONLY && aspect.isSet(topic);
  }
}
