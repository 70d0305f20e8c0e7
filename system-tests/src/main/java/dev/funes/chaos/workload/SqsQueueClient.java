package dev.funes.chaos.workload;

import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.MessageOp.Destination;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;

/** An AWS SDK client of one queue, which moves to the next node after an error. */
abstract class SqsQueueClient extends WorkloadClient {
  final MessageRun run;
  final SplittableRandom random;
  final boolean fifo;

  private final NodeRotation nodes;
  private final Map<String, SqsClient> byEndpoint = new HashMap<>();

  SqsQueueClient(MessageRun run, String role, NodeRotation nodes) {
    super(run.shared, run.clientName(role));
    this.run = run;
    this.random = new SplittableRandom(run.shared.info.seed() ^ name().hashCode());
    this.fifo = run.destination == Destination.SQS_FIFO;
    this.nodes = nodes;
  }

  @Override
  final void run() throws InterruptedException {
    boolean created = false;
    while (!isStopped()) {
      String endpoint = "http://" + nodes.next();
      try {
        SqsClient sqs = byEndpoint.computeIfAbsent(endpoint, SqsQueueClient::open);
        if (!created) {
          create(sqs);
          created = true;
        }
        while (!isStopped()) {
          step(sqs, endpoint + "/000000000000/" + run.destination.address());
        }
      } catch (SdkException e) {
        if (e instanceof QueueDoesNotExistException && run.hasStarted()) {
          log.red("%s was told by %s that its queue does not exist".formatted(name(), endpoint));
        }
        Thread.sleep(NodeRotation.RETRY_MILLIS);
      }
    }
    byEndpoint.values().forEach(SqsClient::close);
  }

  abstract void step(SqsClient sqs, String queueUrl);

  private void create(SqsClient sqs) {
    Map<QueueAttributeName, String> attributes = new HashMap<>();
    attributes.put(
        QueueAttributeName.VISIBILITY_TIMEOUT, Integer.toString(MessageOp.VISIBILITY_SECONDS));
    if (fifo) {
      attributes.put(QueueAttributeName.FIFO_QUEUE, "true");
    }
    sqs.createQueue(request -> request.queueName(run.destination.address()).attributes(attributes));
  }

  /** Everything is explicit, so that the SDK reads no profile and calls no host but the node. */
  private static SqsClient open(String endpoint) {
    return SqsClient.builder()
        .endpointOverride(URI.create(endpoint))
        .region(Region.US_EAST_1)
        .defaultsMode(DefaultsMode.LEGACY)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("chaos", "chaos")))
        .overrideConfiguration(config ->
            config
                .defaultProfileFile(ProfileFile.aggregator().build())
                .retryStrategy(AwsRetryStrategy.doNotRetry()))
        .httpClientBuilder(
            UrlConnectionHttpClient.builder()
                .proxyConfiguration(proxy ->
                    proxy.useSystemPropertyValues(false).useEnvironmentVariablesValues(false))
                .connectionTimeout(Duration.ofMillis(NodeRotation.CONNECT_MILLIS))
                .socketTimeout(Duration.ofMillis(NodeRotation.TIMEOUT_MILLIS)))
        .build();
  }
}
