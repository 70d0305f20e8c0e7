package dev.funes.store;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Uploads one object, in parts if it is large. Every request carries a Content-MD5 header, so the
 * store rejects bytes that changed in transit.
 */
record S3Upload(S3Client client, String bucket, String key, Encryption encryption) {
  static final int PART_BYTES = 8 << 20;
  private static final int PARTS_MAX = 10_000;

  /** The headers of the request that creates an object. Its parts inherit them. Null omits one. */
  record Encryption(@Nullable String algorithm, @Nullable String kmsKeyId) {
    static final Encryption UNSPECIFIED = new Encryption(null, null);
  }

  void send(long sizeBytes, ByteSource source) throws StoreException {
    long partBytes = Math.max(PART_BYTES, Math.ceilDiv(sizeBytes, PARTS_MAX));
    ByteBuffer buffer = ByteBuffer.allocate(Math.toIntExact(Math.min(partBytes, sizeBytes)));
    if (sizeBytes <= partBytes) {
      StoreCalls.next(key, source, 0, sizeBytes, buffer);
      client.putObject(
          r ->
              r.bucket(bucket)
                  .key(key)
                  .serverSideEncryption(encryption.algorithm())
                  .ssekmsKeyId(encryption.kmsKeyId())
                  .contentMD5(md5(buffer)),
          body(buffer));
      return;
    }
    String id =
        client
            .createMultipartUpload(r ->
                r.bucket(bucket)
                    .key(key)
                    .serverSideEncryption(encryption.algorithm())
                    .ssekmsKeyId(encryption.kmsKeyId()))
            .uploadId();
    try {
      List<CompletedPart> parts = new ArrayList<>();
      for (long at = 0; at < sizeBytes; at += partBytes) {
        parts.add(part(id, parts.size() + 1, StoreCalls.next(key, source, at, sizeBytes, buffer)));
      }
      client.completeMultipartUpload(
          r -> r.bucket(bucket).key(key).uploadId(id).multipartUpload(all -> all.parts(parts)));
    } catch (StoreException | RuntimeException e) {
      try {
        client.abortMultipartUpload(r -> r.bucket(bucket).key(key).uploadId(id));
      } catch (SdkException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  private CompletedPart part(String id, int number, ByteBuffer bytes) {
    String tag =
        client
            .uploadPart(
                r ->
                    r.bucket(bucket)
                        .key(key)
                        .uploadId(id)
                        .partNumber(number)
                        .contentMD5(md5(bytes)),
                body(bytes))
            .eTag();
    return CompletedPart.builder().partNumber(number).eTag(tag).build();
  }

  @SuppressWarnings("ByteBufferBackingArray") // allocated on the heap by this class
  private static RequestBody body(ByteBuffer bytes) {
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(bytes.array(), 0, bytes.limit()),
        bytes.limit(),
        "application/octet-stream");
  }

  private static String md5(ByteBuffer bytes) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(bytes.duplicate());
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
