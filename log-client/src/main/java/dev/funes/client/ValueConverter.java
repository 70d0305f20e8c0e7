package dev.funes.client;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.DecodeValuesResponse;
import dev.funes.proto.v1.EncodeValuesRequest;
import dev.funes.proto.v1.EncodeValuesResponse;
import dev.funes.record.EncodedPart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;

/** Has a node convert keys or values, in as many requests as they need. Thread-safe. */
record ValueConverter(
    Function<EncodeValuesRequest, EncodeValuesResponse> encoder,
    Function<DecodeValuesRequest, DecodeValuesResponse> decoder) {
  private static final int REQUEST_VALUES_MAX = 1_000;
  private static final int REQUEST_BYTES_MAX = 1024 * 1024;

  /** The origins are empty, or parallel to the documents. */
  List<ConvertedValue> encode(
      String topic, boolean keys, String message, List<byte[]> documents, List<String> origins) {
    if (!origins.isEmpty() && origins.size() != documents.size()) {
      throw new IllegalArgumentException(
          "origins must be empty or have one entry for each document");
    }
    return convert(
        documents.size(),
        i -> documents.get(i).length + (origins.isEmpty() ? 0 : origins.get(i).length()),
        (from, to) -> {
          var request =
              EncodeValuesRequest.newBuilder()
                  .setTopic(topic)
                  .setKeys(keys)
                  .setMessage(message)
                  .addAllOrigins(origins.isEmpty() ? origins : origins.subList(from, to));
          documents.subList(from, to).forEach(each -> request.addValues(ByteString.copyFrom(each)));
          EncodeValuesResponse response = encoder.apply(request.build());
          return response.getValuesList().stream().map(ConvertedValue::new).toList();
        });
  }

  List<ConvertedValue> decode(String topic, boolean keys, List<EncodedPart> parts) {
    return convert(
        parts.size(),
        i -> parts.get(i).bytes().length + parts.get(i).header().length,
        (from, to) -> {
          var request = DecodeValuesRequest.newBuilder().setTopic(topic).setKeys(keys);
          for (EncodedPart part : parts.subList(from, to)) {
            request
                .addValues(ByteString.copyFrom(part.bytes()))
                .addSchemaHeaders(ByteString.copyFrom(part.header()));
          }
          DecodeValuesResponse response = decoder.apply(request.build());
          return response.getValuesList().stream().map(ConvertedValue::new).toList();
        });
  }

  /** A request takes a range of indexes. Its response may cover only the first of them. */
  private static List<ConvertedValue> convert(
      int count,
      IntUnaryOperator sizes,
      BiFunction<Integer, Integer, List<ConvertedValue>> request) {
    List<ConvertedValue> all = new ArrayList<>();
    while (all.size() < count) {
      int from = all.size();
      int to = from + 1;
      long bytes = sizes.applyAsInt(from);
      for (; to < count && to - from < REQUEST_VALUES_MAX; to++) {
        bytes += sizes.applyAsInt(to);
        if (bytes > REQUEST_BYTES_MAX) {
          break;
        }
      }
      if (!all.addAll(request.apply(from, to))) {
        throw new FunesException(ErrorCode.INTERNAL, "the node converted none of the values");
      }
    }
    return List.copyOf(all);
  }
}
