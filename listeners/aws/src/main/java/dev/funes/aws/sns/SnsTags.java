package dev.funes.aws.sns;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.proto.v1.Exchange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The tags of a topic, which are attributes of its exchange. */
final class SnsTags {
  private static final String PREFIX = "tag.";
  private static final CollectionShape TAGS = CollectionShape.members("Tags");
  private static final int COUNT_MAX = 50;
  private static final int KEY_LENGTH_MAX = 128;
  private static final int VALUE_LENGTH_MAX = 256;

  private SnsTags() {}

  static CompletableFuture<ActionResult> add(AwsCall call) {
    Map<String, String> tags = read(call.params());
    return alter(call, topic -> with(topic.getAttributesMap(), tags));
  }

  static CompletableFuture<ActionResult> remove(AwsCall call) {
    List<String> keys = call.params().texts(CollectionShape.members("TagKeys"));
    return alter(
        call,
        topic -> {
          Map<String, String> rest = new HashMap<>(topic.getAttributesMap());
          keys.forEach(key -> rest.remove(PREFIX + key));
          return rest;
        });
  }

  static CompletableFuture<ActionResult> list(AwsCall call) {
    return call.gateway()
        .notifications()
        .describe(SnsArns.topicName(call.params(), "ResourceArn"), true)
        .thenApply(topic ->
            new ActionResult()
                .put(
                    TAGS,
                    new TreeMap<>(topic.getAttributesMap())
                        .entrySet().stream()
                            .filter(each -> each.getKey().startsWith(PREFIX))
                            .map(tag ->
                                new ActionResult()
                                    .put("Key", tag.getKey().substring(PREFIX.length()))
                                    .put("Value", tag.getValue()))
                            .toList()))
        .exceptionally(SnsTags::fail);
  }

  static Map<String, String> read(ActionParams params) {
    Map<String, String> tags = new HashMap<>();
    for (ActionParams tag : params.structures(TAGS)) {
      String key = tag.required("Key");
      String value = tag.text("Value").orElse("");
      if (key.length() > KEY_LENGTH_MAX
          || value.length() > VALUE_LENGTH_MAX
          || AwsText.firstForbidden(key + " " + value) >= 0) {
        throw SnsErrors.invalid(
            "the tag %s must have a key of at most %d characters, a value of at most %d, and no control characters"
                .formatted(AwsText.quoted(key), KEY_LENGTH_MAX, VALUE_LENGTH_MAX));
      }
      if (tags.put(key, value) != null) {
        throw SnsErrors.invalid("two tags have the key " + AwsText.quoted(key));
      }
    }
    return tags;
  }

  /** Returns the exchange's attributes with the tags. */
  static Map<String, String> with(Map<String, String> stored, Map<String, String> tags) {
    Map<String, String> changed = new HashMap<>(stored);
    tags.forEach((key, value) -> changed.put(PREFIX + key, value));
    if (changed.keySet().stream().filter(name -> name.startsWith(PREFIX)).count() > COUNT_MAX) {
      throw new GatewayException(Kind.LIMIT, "a topic must have at most " + COUNT_MAX + " tags");
    }
    return changed;
  }

  private static CompletableFuture<ActionResult> alter(
      AwsCall call, Function<Exchange, Map<String, String>> change) {
    return call.gateway()
        .notifications()
        .alter(SnsArns.topicName(call.params(), "ResourceArn"), change)
        .thenApply(_ -> new ActionResult())
        .exceptionally(SnsTags::fail);
  }

  private static ActionResult fail(Throwable failure) {
    GatewayException cause = GatewayException.from(failure);
    throw switch (cause.kind()) {
      case NOT_FOUND -> new AwsException(404, "ResourceNotFound", cause.getMessage());
      case LIMIT -> new AwsException(400, "TagLimitExceeded", cause.getMessage());
      default -> cause;
    };
  }
}
