package dev.funes.aws.sqs;

import dev.funes.aws.api.AwsService;
import dev.funes.broker.ListenerContext;
import dev.funes.proto.v1.Settlement.Action;
import java.util.Map;

/** Amazon SQS. */
public final class SqsService implements AwsService {
  public SqsService(ListenerContext node) {}

  @Override
  public String name() {
    return "sqs";
  }

  @Override
  public String version() {
    return "2012-11-05";
  }

  @Override
  public String xmlNamespace() {
    return "http://queue.amazonaws.com/doc/2012-11-05/";
  }

  @Override
  public Map<String, Action> actions() {
    return Map.of();
  }
}
