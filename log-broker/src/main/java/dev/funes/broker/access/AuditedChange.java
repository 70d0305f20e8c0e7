package dev.funes.broker.access;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;

/**
 * Describes an admin call for the audit log.
 *
 * @param details each becomes one line
 * @param dryRun true if the call changes nothing, and is therefore not audited
 */
record AuditedChange(String call, List<String> details, boolean dryRun) {
  private static final String DRY_RUN_FIELD = "dry_run";

  static AuditedChange of(String call, String detail) {
    return new AuditedChange(call, List.of(detail), false);
  }

  /** Names the call after its request, and quotes the request, which must hold no secret. */
  static AuditedChange of(Message request) {
    Descriptor type = request.getDescriptorForType();
    FieldDescriptor dryRun = type.findFieldByName(DRY_RUN_FIELD);
    return new AuditedChange(
        type.getName().replace("Request", ""),
        List.of(text(request)),
        dryRun != null && request.hasField(dryRun));
  }

  static String text(Message message) {
    return TextFormat.printer()
        .escapingNonAscii(false)
        .emittingSingleLine(true)
        .printToString(message)
        .strip();
  }
}
