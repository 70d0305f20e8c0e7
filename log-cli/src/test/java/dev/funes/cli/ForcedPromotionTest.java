package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.PromotedTopic;
import dev.funes.server.testing.FunesCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class ForcedPromotionTest {
  @RegisterExtension
  static final FunesCluster SOURCE = FunesCluster.ofNodes(1).withListener("kafka");

  @RegisterExtension
  static final FunesCluster TARGET = FunesCluster.ofNodes(1).withListener("kafka");

  private final Cli cli = new Cli(TARGET.addresses());

  @Test
  void theStandbyReusesNoOffsetOrSchemaId() throws Exception {
    try (var source = new MirrorSide(SOURCE.addresses("kafka"));
        var target = new MirrorSide(TARGET.addresses("kafka"));
        Admin admin = Admin.open(ClientConfig.builder().servers(TARGET.addresses()).build())) {
      source.create("orders", 2, Map.of());
      source.produce("orders", 0, "a=1", "b=2");
      source.commit("done", "orders", 2);
      source.commit("behind", "orders", 1);
      new MirrorCli(cli, source).copy("orders").succeeded();
      source.produce("orders", 0, "lost=3", "lost=4", "lost=5");
      // As an interrupted promotion leaves it.
      admin.mirrors().fence(MirrorCli.info(admin, "orders"));

      cli.run("mirror", "promote", "--force", "--offset-gap", "-1")
          .failedWith(ExitCode.USAGE, "must be 0 to");
      cli.run("mirror", "promote", "--force").succeeded();

      long end = target.offset("orders", OffsetSpec.latest());
      assertThat(end).isGreaterThan(1_000_000_000);
      assertThat(target.committed("done", "orders").offset()).isEqualTo(end);
      assertThat(target.committed("behind", "orders").offset()).isOne();
      assertThat(target.produce("orders", 1, "k=v")).isEqualTo(end);
      target.produce("orders", 0, "k=n1", "k=n2");
      assertThat(cli.run("consume", "orders", "-p", "0", "-o", "5", "-e").succeeded().lines())
          .containsExactly("n1", "n2");
      assertThat(admin.mirrors().listPromoted())
          .map(PromotedTopic::endOffsets)
          .containsExactly(List.of(2L, 0L));
      byte[] schema = "\"string\"".getBytes(StandardCharsets.UTF_8);
      assertThat(
              cli.runWithInput(
                      schema, "schema", "register", "s", "-", "--type", "avro", "-f", "json")
                  .succeeded()
                  .text())
          .containsPattern("\"id\":2\\d{4}\\b");
    }
  }
}
