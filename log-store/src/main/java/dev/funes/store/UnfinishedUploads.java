package dev.funes.store;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Aborts the multipart uploads that a crash left in a bucket. */
record UnfinishedUploads(S3Client client, StoreSettings.S3 settings) {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedUploads.class);
  private static final int FORBIDDEN = 403;

  void abort(String prefix, long beforeMillis) {
    for (MultipartUpload upload : under(prefix)) {
      if (upload.initiated() != null && upload.initiated().toEpochMilli() < beforeMillis) {
        try {
          client.abortMultipartUpload(
              r -> r.bucket(settings.bucket()).key(upload.key()).uploadId(upload.uploadId()));
        } catch (NoSuchUploadException e) {
          LOG.debug("the upload of {} has already ended", upload.key());
        }
      }
    }
  }

  /** MinIO takes a prefix for a whole key, so it finds uploads only without one. */
  private List<MultipartUpload> under(String prefix) {
    List<MultipartUpload> uploads = list(prefix).toList();
    if (!uploads.isEmpty() || settings.endpoint() == null) {
      return uploads;
    }
    try {
      return list(null).filter(upload -> upload.key().startsWith(prefix)).toList();
    } catch (S3Exception e) {
      if (e.statusCode() == FORBIDDEN) {
        return List.of(); // The credentials are limited to the prefix.
      }
      throw e;
    }
  }

  private Stream<MultipartUpload> list(@Nullable String prefix) {
    return client
        .listMultipartUploadsPaginator(r -> r.bucket(settings.bucket()).prefix(prefix))
        .uploads()
        .stream();
  }
}
