package dev.funes.client;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.ApplyDefinitionsRequest;
import dev.funes.proto.v1.DefinitionsServiceGrpc;
import dev.funes.proto.v1.ExportDefinitionsRequest;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Exports and applies definitions files. Obtain it from {@link Admin#definitions}. Thread-safe. */
public final class DefinitionsAdmin {
  /** The maximum size of a file that is given as bytes. */
  public static final int FILE_BYTES_MAX = 8 << 20;

  private static final int STREAM_BYTES_MAX = 48 << 20;

  /** Needs no permission, and succeeds only on a node that has the current metadata. */
  private static final ApplyDefinitionsRequest PROBE =
      ApplyDefinitionsRequest.newBuilder()
          .setFile(ByteString.copyFromUtf8("topics: []"))
          .setDryRun(true)
          .build();

  private final UnaryCalls calls;

  DefinitionsAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /** Returns the definitions that the principal may describe. They contain no credentials. */
  public ExportedDefinitions export() {
    var response =
        call(
            DefinitionsServiceGrpc.getExportDefinitionsMethod(),
            ExportDefinitionsRequest.getDefaultInstance(),
            true);
    return new ExportedDefinitions(response.getYaml(), List.copyOf(response.getNotesList()));
  }

  /**
   * Validates a file and compares it with the cluster. Nothing changes.
   *
   * @param fileName shown in error messages
   * @param file YAML, or RabbitMQ's exported definitions
   * @param prune whether to delete what the file does not list, in the sections that it has
   * @throws FunesException with a message that names the line
   */
  public DefinitionsPlan plan(String fileName, byte[] file, boolean prune) {
    requireSize(fileName + ":", file.length, FILE_BYTES_MAX);
    return compare(
        ApplyDefinitionsRequest.newBuilder()
            .setFileName(fileName)
            .setFile(ByteString.copyFrom(file))
            .setPrune(prune));
  }

  /** Like {@link #plan}, for a file of up to 48 MiB. It does not close the stream. */
  public DefinitionsPlan planFrom(String fileName, InputStream in, boolean prune)
      throws IOException {
    byte[] file = in.readNBytes(STREAM_BYTES_MAX + 1);
    if (file.length <= FILE_BYTES_MAX) {
      return plan(fileName, file, prune);
    }
    requireSize(fileName + ":", file.length, STREAM_BYTES_MAX);
    ByteString.Output compressed = ByteString.newOutput();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(file);
    }
    requireSize(fileName + ": its compressed form", compressed.size(), FILE_BYTES_MAX);
    return compare(
        ApplyDefinitionsRequest.newBuilder()
            .setFileName(fileName)
            .setGzipFile(compressed.toByteString())
            .setPrune(prune));
  }

  private static void requireSize(String subject, int bytes, int bytesMax) {
    if (bytes > bytesMax) {
      throw new FunesException(
          ErrorCode.INVALID_ARGUMENT,
          "%s is larger than %d bytes; split it".formatted(subject, bytesMax));
    }
  }

  private DefinitionsPlan compare(ApplyDefinitionsRequest.Builder request) {
    var response =
        call(
            DefinitionsServiceGrpc.getApplyDefinitionsMethod(),
            request.clone().setDryRun(true).build(),
            true);
    return new DefinitionsPlan(request.setExpectedDigest(response.getDigest()).build(), response);
  }

  /**
   * Makes the changes of a plan, within the client's timeout. After a failure some may have been
   * made; a new plan has the rest.
   *
   * @throws FunesException INVALID_ARGUMENT if the file now calls for other changes
   */
  public void apply(DefinitionsPlan plan) {
    call(DefinitionsServiceGrpc.getApplyDefinitionsMethod(), plan.request(), false);
  }

  /**
   * Like {@link #apply}, but the node first computes the {@link DefinitionsPlan#impact} again.
   *
   * @throws FunesException INVALID_ARGUMENT if records are at risk; nothing is changed then
   */
  public void applyWithoutDataLoss(DefinitionsPlan plan) {
    call(
        DefinitionsServiceGrpc.getApplyDefinitionsMethod(),
        plan.request().toBuilder().setRejectDataLoss(true).build(),
        false);
  }

  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request, boolean repeatable) {
    UnaryCalls.Result<A> result =
        calls.executeLong(
            DefinitionsServiceGrpc.getApplyDefinitionsMethod(), PROBE, method, request, repeatable);
    if (result.value() == null) {
      throw result.exception();
    }
    return result.value();
  }
}
