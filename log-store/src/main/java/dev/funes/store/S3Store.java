package dev.funes.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Keeps objects in an S3-compatible store. The client uses only its settings: it reads no AWS
 * profile and never calls the instance metadata service.
 */
final class S3Store implements ObjectStore {
  private static final int RANGE_NOT_SATISFIABLE = 416;

  private final StoreSettings.S3 settings;
  private final String bucket;
  private final AwsCredentialsProvider credentials;
  private final S3Client client;
  private final S3Upload.Encryption encryption;

  S3Store(StoreSettings.S3 settings, Function<String, @Nullable String> environment) {
    this(settings, S3Upload.Encryption.UNSPECIFIED, environment);
  }

  S3Store(StoreSettings.EncryptedS3 settings, Function<String, @Nullable String> environment) {
    this(
        settings.bucket(),
        new S3Upload.Encryption(settings.algorithm(), settings.kmsKeyId()),
        environment);
  }

  private S3Store(
      StoreSettings.S3 settings,
      S3Upload.Encryption encryption,
      Function<String, @Nullable String> environment) {
    this.encryption = encryption;
    this.settings = settings;
    this.bucket = settings.bucket();
    this.credentials =
        WebIdentityCredentials.isSelected(settings, environment)
            ? new WebIdentityCredentials(settings, environment)
            : new S3Credentials(settings, environment);
    Duration timeout = Duration.ofMillis(settings.timeoutMillis());
    S3ClientBuilder builder =
        S3Client.builder()
            .forcePathStyle(settings.pathStyle())
            // The environment names the region of the machine, which need not be the bucket's.
            .crossRegionAccessEnabled(true)
            // Many S3-compatible stores support neither trailing checksums nor signed chunks.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    this.client =
        AwsClients.build(builder, settings.region(), settings.endpoint(), credentials, timeout);
  }

  @FunctionalInterface
  private interface Call<T> {
    T run() throws StoreException;
  }

  @Override
  public void put(String key, long sizeBytes, ByteSource source) throws StoreException {
    call(
        "write",
        key,
        () -> {
          new S3Upload(client, bucket, full(key), encryption).send(sizeBytes, source);
          return key;
        });
  }

  @Override
  public byte[] get(String key) throws StoreException {
    byte[] bytes = read(key, null, StoreCalls.WHOLE_BYTES_MAX + 1);
    StoreCalls.checkWhole(key, bytes.length);
    return bytes;
  }

  @Override
  public byte[] get(String key, long position, int length) throws StoreException {
    if (length == 0) {
      return new byte[0];
    }
    byte[] bytes = read(key, "bytes=" + position + "-" + (position + length - 1), length);
    if (bytes.length != length) {
      throw StoreException.truncated(key, position + length);
    }
    return bytes;
  }

  private byte[] read(String key, @Nullable String range, int bytesMax) throws StoreException {
    return call(
        "read",
        key,
        () -> {
          try {
            return client.getObject(
                r -> r.bucket(bucket).key(full(key)).range(range),
                (response, body) -> {
                  Long length = response.contentLength();
                  if (length == null) {
                    return body.readNBytes(bytesMax);
                  }
                  byte[] bytes = new byte[(int) Math.min(length, bytesMax)];
                  if (body.readNBytes(bytes, 0, bytes.length) < bytes.length) {
                    throw new IOException("the connection closed during the response");
                  }
                  return bytes;
                });
          } catch (NoSuchKeyException e) {
            throw StoreException.missing(key);
          } catch (S3Exception e) {
            if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
              return new byte[0];
            }
            throw e;
          }
        });
  }

  @Override
  public Optional<ObjectInfo> stat(String key) throws StoreException {
    return call(
        "read",
        key,
        () -> {
          try {
            HeadObjectResponse head = client.headObject(r -> r.bucket(bucket).key(full(key)));
            return Optional.of(
                new ObjectInfo(key, head.contentLength(), head.lastModified().toEpochMilli()));
          } catch (NoSuchKeyException e) {
            return Optional.empty();
          }
        });
  }

  @Override
  public List<ObjectInfo> list(String prefix) throws StoreException {
    String full = settings.prefix() + StoreCalls.prefix(prefix);
    return call(
        "list",
        prefix,
        () -> {
          List<ObjectInfo> objects = new ArrayList<>();
          for (S3Object object :
              client.listObjectsV2Paginator(r -> r.bucket(bucket).prefix(full)).contents()) {
            String key = object.key().substring(settings.prefix().length());
            if (StoreCalls.isKey(key)) {
              objects.add(new ObjectInfo(key, object.size(), object.lastModified().toEpochMilli()));
            }
          }
          objects.sort(Comparator.comparing(ObjectInfo::key));
          return objects;
        });
  }

  @Override
  public void delete(String key) throws StoreException {
    call(
        "delete",
        key,
        () -> {
          try {
            client.deleteObject(r -> r.bucket(bucket).key(full(key)));
          } catch (S3Exception e) {
            // Unlike Amazon's store, Google's reports a missing object, as after a retry.
            if (!"NoSuchKey".equals(e.awsErrorDetails().errorCode())) {
              throw e;
            }
          }
          return key;
        });
  }

  @Override
  public void discardUnfinished(String prefix, long beforeMillis) throws StoreException {
    String full = settings.prefix() + StoreCalls.prefix(prefix);
    call(
        "discard the uploads of",
        prefix,
        () -> {
          new UnfinishedUploads(client, settings).abort(full, beforeMillis);
          return prefix;
        });
  }

  @Override
  public void close() {
    client.close();
    if (credentials instanceof WebIdentityCredentials identity) {
      identity.close();
    }
  }

  private String full(String key) {
    return settings.prefix() + StoreCalls.key(key);
  }

  private <T> T call(String verb, String key, Call<T> call) throws StoreException {
    try {
      return call.run();
    } catch (SdkException | UncheckedIOException e) {
      String at = settings.endpoint() == null ? "" : " at " + settings.endpoint();
      throw new StoreException(
          StoreException.Kind.UNAVAILABLE,
          "cannot "
              + verb
              + " "
              + settings.location()
              + key
              + at
              + ": "
              + AwsClients.reason("the store", e),
          e);
    }
  }
}
