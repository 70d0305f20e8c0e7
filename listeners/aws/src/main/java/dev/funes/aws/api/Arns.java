package dev.funes.aws.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;

/** ARNs and queue URLs. A cluster is one account in one region, and accepts any in a request. */
public final class Arns {
  public static final String REGION = "us-east-1";
  public static final String ACCOUNT = "000000000000";

  private Arns() {}

  /** Returns the ARN of a resource of {@code sqs} or {@code sns}. */
  public static String of(String service, String resource) {
    return "arn:aws:" + service + ":" + REGION + ":" + ACCOUNT + ":" + resource;
  }

  /** Returns the ARN that a client has given, if it still names the resource. */
  public static String asGiven(String service, String resource, String given) {
    return resource(service, given).equals(Optional.of(resource)) ? given : of(service, resource);
  }

  /** Returns what follows the account; empty unless the text is an ARN of the service. */
  public static Optional<String> resource(String service, String arn) {
    String[] parts = arn.split(":", 6);
    return parts.length == 6
            && parts[0].equals("arn")
            && parts[2].equals(service)
            && !parts[5].isEmpty()
        ? Optional.of(parts[5])
        : Optional.empty();
  }

  public static String queueUrl(String endpoint, String queue) {
    return endpoint + "/" + ACCOUNT + "/" + URLEncoder.encode(queue, UTF_8).replace("+", "%20");
  }

  /** Returns the last segment of a queue URL, which may also be just the name. */
  public static String queueOfUrl(String url) {
    int end = url.endsWith("/") ? url.length() - 1 : url.length();
    try {
      return URLDecoder.decode(url.substring(url.lastIndexOf('/', end - 1) + 1, end), UTF_8);
    } catch (IllegalArgumentException e) {
      throw AwsException.invalid(AwsText.quoted(url) + " is not the URL of a queue");
    }
  }
}
