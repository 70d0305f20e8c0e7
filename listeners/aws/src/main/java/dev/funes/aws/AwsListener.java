package dev.funes.aws;

import dev.funes.aws.api.AwsService;
import dev.funes.aws.sns.SnsService;
import dev.funes.aws.sqs.SqsService;
import dev.funes.aws.sqs.SqsWarmUp;
import dev.funes.aws.transport.AwsServer;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Serves SQS and SNS on nodes that have an {@code aws-port}. */
public final class AwsListener implements Listener {
  private static final String NAME = "aws";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Running> start(ListenerContext node) throws IOException {
    Optional<ListenerAddress> address = node.address(NAME);
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(new AwsServer(node, address.get(), services(node)));
  }

  @Override
  public void warmUp(String servers, String topic) {
    SqsWarmUp.run(servers, topic + "-queue");
  }

  private static List<AwsService> services(ListenerContext node) {
    return List.of(new SqsService(node), new SnsService());
  }
}
