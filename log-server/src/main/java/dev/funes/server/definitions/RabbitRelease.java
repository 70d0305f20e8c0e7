package dev.funes.server.definitions;

import dev.funes.broker.QueueAttributes;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives imported queues the behavior of the release of RabbitMQ that exported them. Used for one
 * file.
 */
final class RabbitRelease {
  private static final Pattern FROM_4_3 = Pattern.compile("4\\.([3-9]|[1-9][0-9])|[5-9]\\.");

  private final Plan plan;
  private boolean hasUnlimitedNacks;
  private boolean hasWarned;

  RabbitRelease(Plan plan) {

    this.plan = plan;
  }

  void read(ConfigSection file) {
    hasUnlimitedNacks =
        Stream.of("rabbit_version", "rabbitmq_version")
            .filter(key -> file.has(key) && file.value(key) instanceof YamlValue.Scalar)
            .flatMap(key -> FileValues.text(file, key).stream())
            .anyMatch(version -> FROM_4_3.matcher(version).lookingAt());
  }

  CreateQueueRequest adapt(CreateQueueRequest request) {
    if (!hasUnlimitedNacks || !request.containsAttributes(QueueAttributes.QUORUM)) {
      return request;
    }

    if (!hasWarned) {
      hasWarned = true;
      plan.warn(
          "unlike in RabbitMQ 4.3, quorum queues have two priorities, and those that this file does not create count nacks towards their delivery limit unless a policy has unlimited-nacks=true; see docs/protocols/amqp-arguments.md");
    }
    return request.toBuilder()
        .setSettings(request.getSettings().toBuilder().setUnlimitedNacks(true))
        .build();
  }
}
