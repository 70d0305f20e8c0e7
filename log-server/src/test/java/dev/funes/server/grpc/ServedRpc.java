package dev.funes.server.grpc;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * An RPC that a running node reports through reflection, so that a test cannot miss a new one.
 *
 * @param fields the field numbers of its request, by name
 */
record ServedRpc(String name, Map<String, Integer> fields) {
  static List<ServedRpc> listOf(Channel channel) throws Exception {
    List<ServedRpc> rpcs = new ArrayList<>();
    var listing = reflect(channel, ServerReflectionRequest.newBuilder().setListServices(""));
    for (var service : listing.getListServicesResponse().getServiceList()) {
      String name = service.getName();
      var found =
          reflect(channel, ServerReflectionRequest.newBuilder().setFileContainingSymbol(name));
      var file =
          FileDescriptorProto.parseFrom(
              found.getFileDescriptorResponse().getFileDescriptorProto(0));
      file.getServiceList().stream()
          .filter(each -> name.endsWith("." + each.getName()))
          .flatMap(each -> each.getMethodList().stream())
          .map(rpc -> new ServedRpc(name + "/" + rpc.getName(), fields(file, rpc.getInputType())))
          .forEach(rpcs::add);
    }
    return rpcs;
  }

  /** Sends an empty request, or one with the given flags set. A response counts as OK. */
  CompletableFuture<Status> call(Channel channel, Metadata headers, String... flags) {
    UnknownFieldSet.Builder request = UnknownFieldSet.newBuilder();
    for (String flag : flags) {
      request.mergeVarintField(Objects.requireNonNull(fields.get(flag)), 1);
    }
    var messages = ProtoUtils.marshaller(Empty.getDefaultInstance());
    ClientCall<Empty, Empty> call =
        channel.newCall(
            MethodDescriptor.newBuilder(messages, messages)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(name)
                .build(),
            CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
    CompletableFuture<Status> result = new CompletableFuture<>();
    Metadata copy = new Metadata();
    copy.merge(headers);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Empty response) {
            result.complete(Status.OK);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            result.complete(status);
          }
        },
        copy);
    call.request(1);
    call.sendMessage(Empty.newBuilder().setUnknownFields(request.build()).build());
    call.halfClose();
    return result;
  }

  private static Map<String, Integer> fields(FileDescriptorProto file, String type) {
    return file.getMessageTypeList().stream()
        .filter(message -> type.endsWith("." + message.getName()))
        .flatMap(message -> message.getFieldList().stream())
        .collect(Collectors.toMap(FieldDescriptorProto::getName, FieldDescriptorProto::getNumber));
  }

  private static ServerReflectionResponse reflect(
      Channel channel, ServerReflectionRequest.Builder request) throws Exception {
    var stream = ServerReflectionGrpc.newBlockingV2Stub(channel).serverReflectionInfo();
    stream.write(request.build());
    stream.halfClose();
    return stream.read();
  }
}
