package dev.funes.client;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.DecodeValuesResponse;
import dev.funes.proto.v1.EncodeValuesRequest;
import dev.funes.proto.v1.EncodeValuesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Has a node convert keys or values, in as many requests as they need. Thread-safe. */
record ValueConverter(
    Function<EncodeValuesRequest, EncodeValuesResponse> encoder,
    Function<DecodeValuesRequest, DecodeValuesResponse> decoder) {
  private static final int REQUEST_VALUES_MAX = 1_000;
  private static final int REQUEST_BYTES_MAX = 1024 * 1024;

  private static final ConvertedValue OLD_NODE =
      new ConvertedValue(ByteString.EMPTY, "the node cannot convert keys; upgrade it");

  List<ConvertedValue> encode(String topic, boolean keys, String message, List<byte[]> documents) {
    var request =
        EncodeValuesRequest.newBuilder().setTopic(topic).setKeys(keys).setMessage(message);
    return convert(
        documents,
        part -> {
          EncodeValuesResponse response =
              encoder.apply(request.clearValues().addAllValues(part).build());
          return response.getValuesList().stream()
              .map(
                  each ->
                      response.getKeys() != keys
                          ? OLD_NODE
                          : new ConvertedValue(
                              each.getValue(), each.hasProblem() ? each.getProblem() : null))
              .toList();
        });
  }

  List<ConvertedValue> decode(String topic, boolean keys, List<byte[]> values) {
    var request = DecodeValuesRequest.newBuilder().setTopic(topic).setKeys(keys);
    return convert(
        values,
        part -> {
          DecodeValuesResponse response =
              decoder.apply(request.clearValues().addAllValues(part).build());
          return response.getValuesList().stream()
              .map(
                  each ->
                      response.getKeys() != keys
                          ? OLD_NODE
                          : new ConvertedValue(
                              each.getJsonBytes(), each.hasProblem() ? each.getProblem() : null))
              .toList();
        });
  }

  /** A response may cover only the first values of its request. */
  private static List<ConvertedValue> convert(
      List<byte[]> values, Function<List<ByteString>, List<ConvertedValue>> request) {
    List<ConvertedValue> all = new ArrayList<>();
    while (all.size() < values.size()) {
      List<ByteString> part = new ArrayList<>();
      long bytes = 0;
      for (byte[] value : values.subList(all.size(), values.size())) {
        bytes += value.length;
        if (part.size() == REQUEST_VALUES_MAX || (bytes > REQUEST_BYTES_MAX && !part.isEmpty())) {
          break;
        }
        part.add(ByteString.copyFrom(value));
      }
      if (!all.addAll(request.apply(part))) {
        throw new FunesException(ErrorCode.INTERNAL, "the node converted none of the values");
      }
    }
    return List.copyOf(all);
  }
}
