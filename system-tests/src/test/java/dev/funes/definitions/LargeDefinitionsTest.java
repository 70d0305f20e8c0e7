package dev.funes.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.ApplyDefinitionsRequest;
import dev.funes.proto.v1.DefinitionsServiceGrpc;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class LargeDefinitionsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @Test
  void aFileAboveTheSizeOfARequestIsAppliedAndItsExportIsNoChange() throws IOException {
    String rule =
        "  - {principal: user%d, topic: orders, allow: [read]} # " + "x".repeat(4_500) + "\n";
    String file =
        IntStream.range(0, 2_001)
            .mapToObj(rule::formatted)
            .collect(Collectors.joining("", "access-rules:\n", ""));
    try (var client = DefinitionsClient.of(CLUSTER)) {
      assertThatThrownBy(() -> client.plan(file, false))
          .hasMessageContaining("is larger than 8388608 bytes");
      var definitions = client.admin().definitions();
      var plan = definitions.planFrom("f", new ByteArrayInputStream(file.getBytes(UTF_8)), false);
      definitions.apply(plan);

      assertThat(plan.changes()).hasSize(2_001);
      assertThat(client.export().lines().filter(line -> line.contains("principal"))).hasSize(2_001);
      assertThat(client.plan(client.export(), true).changes()).isEmpty();
    }
  }

  @Test
  void aNodeLimitsWhatItDecompresses() throws IOException {
    ByteString.Output zeros = ByteString.newOutput();
    try (var out = new GZIPOutputStream(zeros)) {
      out.write(new byte[(48 << 20) + 1]);
    }
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(CLUSTER.address(1)).usePlaintext().build();
    try {
      var node = DefinitionsServiceGrpc.newBlockingStub(channel);
      var request = ApplyDefinitionsRequest.newBuilder();

      assertThatThrownBy(
              () -> node.applyDefinitions(request.setGzipFile(zeros.toByteString()).build()))
          .hasMessageContaining("is larger than 50331648 bytes");
      assertThatThrownBy(() ->
              node.applyDefinitions(
                  request.setGzipFile(zeros.toByteString().substring(0, 99)).build()))
          .hasMessageContaining("gzip_file is not valid gzip");
    } finally {
      channel.shutdownNow();
    }
  }
}
