package dev.funes.aws;

import java.net.URI;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.regions.Region;

/** Builds clients of the AWS SDK that contact nothing but the given endpoint. */
public final class Sdk {
  private Sdk() {}

  public static <C> C build(
      AwsClientBuilder<?, C> builder, String endpoint, String keyId, String secret) {
    System.setProperty("aws.disableEc2Metadata", "true");
    builder.region(Region.US_EAST_1);
    builder.credentialsProvider(
        StaticCredentialsProvider.create(AwsBasicCredentials.create(keyId, secret)));
    builder.endpointOverride(URI.create(endpoint));
    return builder.build();
  }
}
