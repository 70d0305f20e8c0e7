package dev.funes.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HttpListenerTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  @Test
  void anUnknownPathIsAProblemDocument() {
    TestHttp.Reply reply = TestHttp.of(CLUSTER, 1).get("/nothing");

    assertThat(reply.status()).isEqualTo(404);
    assertThat(reply.json().get("code").asText()).isEqualTo("NOT_FOUND");
  }
}
