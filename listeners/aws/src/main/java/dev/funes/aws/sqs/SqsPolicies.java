package dev.funes.aws.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.wire.JsonParams;
import java.util.List;
import java.util.Optional;

/** The queue attributes whose values are JSON. A blank value or an empty object removes one. */
final class SqsPolicies {
  private static final int BYTES_MAX = 8 << 10;
  private static final int RECEIVES_MAX = 1_000;
  private static final int RECEIVES_DEFAULT = 10;
  private static final int SOURCES_MAX = 10;
  private static final CollectionShape SOURCES = CollectionShape.list("sourceQueueArns", "");

  /** A RedrivePolicy, with the name and ARN of its dead-letter queue. */
  record Redrive(String target, String arn, int receivesMax) {}

  private SqsPolicies() {}

  static Optional<Redrive> redrive(String text) {
    JsonNode json = parse("RedrivePolicy", text);
    if (json.isEmpty()) {
      return Optional.empty();
    }
    requireMembers("RedrivePolicy", json, "deadLetterTargetArn", "maxReceiveCount");
    String target =
        queueOf(json.path("deadLetterTargetArn"))
            .orElseThrow(() ->
                AwsException.invalid(
                    "the deadLetterTargetArn of RedrivePolicy must be the ARN of a queue"));
    return Optional.of(
        new Redrive(
            target,
            json.path("deadLetterTargetArn").asText(),
            JsonParams.of(json)
                .integer("maxReceiveCount", 1, RECEIVES_MAX)
                .orElse(RECEIVES_DEFAULT)));
  }

  /** Returns the text to store. A policy is not enforced, so one that denies would mislead. */
  static String access(String text, boolean mayDeny) {
    JsonNode json = parse("Policy", text);
    if (!mayDeny && json.findValuesAsText("Effect").stream().anyMatch("Deny"::equalsIgnoreCase)) {
      throw SqsErrors.unsupported(
          "a Policy that denies is not supported, because policies are not enforced; use the access rules of Funes, and add "
              + AwsCall.ACCEPT_OPTION
              + " to aws-options");
    }
    return json.isEmpty() ? "" : json.toString();
  }

  /** Returns the text to store. */
  static String redriveAllow(String text) {
    JsonNode json = parse("RedriveAllowPolicy", text);
    if (json.isEmpty()) {
      return "";
    }
    requireMembers("RedriveAllowPolicy", json, "redrivePermission", SOURCES.json());
    String permission = json.path("redrivePermission").asText();
    if (!List.of("allowAll", "denyAll", "byQueue").contains(permission)) {
      throw SqsErrors.attributeValue(
          "the redrivePermission of RedriveAllowPolicy must be allowAll, denyAll or byQueue");
    }
    List<String> sources = JsonParams.of(json).texts(SOURCES);
    if (sources.isEmpty() == permission.equals("byQueue")
        || sources.size() > SOURCES_MAX
        || sources.stream().anyMatch(arn -> Arns.resource(SqsService.NAME, arn).isEmpty())) {
      throw SqsErrors.attributeValue(
          "the sourceQueueArns of RedriveAllowPolicy must be 1 to %d queue ARNs for byQueue, and absent otherwise"
              .formatted(SOURCES_MAX));
    }
    return json.toString();
  }

  /** True if the target's RedriveAllowPolicy lets the source send dead letters to it. */
  static boolean allowsSource(SqsQueue target, String source) {
    JsonNode json = parse("RedriveAllowPolicy", target.stored("RedriveAllowPolicy").orElse(""));
    return json.path("redrivePermission").asText("allowAll").equals("allowAll")
        || json.path(SOURCES.json())
            .valueStream()
            .anyMatch(arn -> queueOf(arn).equals(Optional.of(source)));
  }

  private static Optional<String> queueOf(JsonNode arn) {
    return Arns.resource(SqsService.NAME, arn.asText());
  }

  private static void requireMembers(String attribute, JsonNode json, String... known) {
    for (var member : json.properties()) {
      if (!List.of(known).contains(member.getKey())) {
        throw SqsErrors.attributeValue(
            "%s has the unknown member %s".formatted(attribute, AwsText.quoted(member.getKey())));
      }
    }
  }

  static JsonNode parse(String attribute, String text) {
    if (text.getBytes(UTF_8).length > BYTES_MAX) {
      throw SqsErrors.attributeValue(
          "%s must have at most %d bytes".formatted(attribute, BYTES_MAX));
    }
    return JsonParams.parse(text, reason -> SqsErrors.attributeValue(attribute + " " + reason));
  }
}
