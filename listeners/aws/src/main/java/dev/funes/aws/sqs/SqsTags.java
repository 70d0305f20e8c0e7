package dev.funes.aws.sqs;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.broker.PrintableText;
import dev.funes.proto.v1.AlterQueueRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The tags of a queue, which are stored among its attributes. */
final class SqsTags {
  private static final String PREFIX = SqsQueue.STORED_PREFIX + "tag.";
  private static final CollectionShape TAGS = CollectionShape.map("Tags", "Tag", "Key", "Value");
  private static final int COUNT_MAX = 50;
  private static final int KEY_LENGTH_MAX = 128;
  private static final int VALUE_LENGTH_MAX = 256;

  private SqsTags() {}

  /** Returns the tags of CreateQueue as attributes. */
  static Map<String, String> ofNewQueue(ActionParams params) {
    return attributes(params.textMap(CollectionShape.map("tags", "Tag", "Key", "Value")), Set.of());
  }

  static CompletableFuture<ActionResult> add(AwsCall call) {
    Map<String, String> tags = call.params().textMap(TAGS);
    if (tags.isEmpty()) {
      throw AwsException.missing("Tags");
    }
    return SqsQueueLookup.find(call)
        .thenCompose(queue ->
            SqsQueueActions.alter(
                call,
                queue,
                AlterQueueRequest.newBuilder()
                    .putAllAttributes(attributes(tags, of(queue).keySet()))));
  }

  static CompletableFuture<ActionResult> remove(AwsCall call) {
    List<String> names =
        call.params().texts(CollectionShape.list("TagKeys", "TagKey")).stream()
            .map(key -> PREFIX + key)
            .toList();
    if (names.isEmpty()) {
      throw AwsException.missing("TagKeys");
    }
    return SqsQueueLookup.find(call)
        .thenCompose(queue ->
            SqsQueueActions.alter(
                call, queue, AlterQueueRequest.newBuilder().addAllRemovedAttributes(names)));
  }

  static CompletableFuture<ActionResult> list(AwsCall call) {
    return SqsQueueLookup.find(call)
        .thenApply(SqsTags::of)
        .thenApply(
            tags -> tags.isEmpty() ? new ActionResult() : new ActionResult().put(TAGS, tags));
  }

  private static Map<String, String> of(SqsQueue queue) {
    Map<String, String> tags = new TreeMap<>();
    queue
        .definition()
        .getAttributesMap()
        .forEach((name, value) -> {
          if (name.startsWith(PREFIX)) {
            tags.put(name.substring(PREFIX.length()), value);
          }
        });
    return tags;
  }

  private static Map<String, String> attributes(Map<String, String> tags, Set<String> existing) {
    if (Stream.concat(tags.keySet().stream(), existing.stream()).distinct().count() > COUNT_MAX) {
      throw AwsException.invalid("a queue must have at most " + COUNT_MAX + " tags");
    }
    Map<String, String> attributes = new HashMap<>();
    tags.forEach((key, value) -> {
      if (key.isEmpty() || !fits(key, KEY_LENGTH_MAX) || !fits(value, VALUE_LENGTH_MAX)) {
        throw AwsException.invalid(
            "the tag %s must have a key of 1 to %d and a value of at most %d printable characters"
                .formatted(AwsText.quoted(key), KEY_LENGTH_MAX, VALUE_LENGTH_MAX));
      }
      attributes.put(PREFIX + key, value);
    });
    return attributes;
  }

  private static boolean fits(String text, int lengthMax) {
    return text.codePointCount(0, text.length()) <= lengthMax
        && AwsText.firstForbidden(text) < 0
        && text.codePoints().allMatch(PrintableText::isPrintable);
  }
}
