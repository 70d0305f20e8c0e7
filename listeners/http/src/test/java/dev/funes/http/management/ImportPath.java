package dev.funes.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.DefinitionsPlan;
import dev.funes.client.FunesException;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;

/** The two ways to import RabbitMQ's definitions. */
enum ImportPath {
  APPLY,
  MANAGEMENT_API;

  /** The text is the error, or else the notes or warnings. */
  record Result(boolean succeeded, String text) {
    String ok() {
      assertThat(succeeded).as(text).isTrue();
      return text;
    }
  }

  /** Imports a file, written as for {@link ProvisionedBroker}, with the user's certificate. */
  Result send(ProvisionedBroker broker, String user, String file) {
    FunesCluster cluster = broker.cluster();
    String name = broker.named(user);
    String json = broker.named(file).replace('\'', '"');
    if (this == MANAGEMENT_API) {
      TestHttp.Reply reply = TestHttp.as(cluster, 1, name).post("/api/definitions", json);
      assertThat(reply.status()).as(reply.text()).isIn(200, 204, 400, 401);
      return new Result(reply.status() < 300, reply.text());
    }
    ClientConfig config =
        ClientConfig.builder()
            .servers(cluster.address(1))
            .tls(cluster.caFile())
            .certificate(cluster.certificateFile(name), cluster.keyFile(name))
            .build();
    try (Admin admin = Admin.open(config)) {
      DefinitionsPlan plan = admin.definitions().plan("f", json.getBytes(UTF_8), false);
      admin.definitions().apply(plan);
      return new Result(true, String.join("\n", plan.notes()));
    } catch (FunesException e) {
      return new Result(false, e.getMessage());
    }
  }
}
