package dev.funes.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.regex.Pattern;

/** Tells which unary calls change the cluster, so that their failure can leave the outcome open. */
final class ChangingCalls {
  /** Any other call counts as a change. An unused producer id is none that a caller could see. */
  private static final Pattern READS =
      Pattern.compile(
          "Assess|Check|Decode|Describe|Encode|Explain|Export|Fetch|Get|List|LookUp|Peek|Test|Trace|OffsetHistory|AllocateProducerId");

  private ChangingCalls() {}

  static <Q> boolean contains(MethodDescriptor<Q, ?> method, Q request) {
    return !READS.matcher(String.valueOf(method.getBareMethodName())).lookingAt()
        && !(request instanceof Message message && isDryRun(message));
  }

  private static boolean isDryRun(Message request) {
    FieldDescriptor dryRun = request.getDescriptorForType().findFieldByName("dry_run");
    return dryRun != null && request.getField(dryRun).equals(true);
  }
}
