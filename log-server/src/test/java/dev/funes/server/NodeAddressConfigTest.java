package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.ListenerAddress;
import dev.funes.cluster.HostPort;
import dev.funes.server.grpc.ApiAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No node starts here, and no name is resolved. */
class NodeAddressConfigTest {
  @TempDir Path directory;

  @Test
  void bindsAndAdvertisesTheHostByDefault() throws IOException {
    NodeConfig config = load("", "host: a", "host: b");

    assertThat(config.raftBindHost()).isEqualTo("a");
    assertThat(config.apiAddresses()).isEqualTo(ApiAddresses.of(config.endpoint()));
  }

  @Test
  void theBindAddressOfANodeOverridesTheCommonOne() throws IOException {
    assertThat(load("bind: 0.0.0.0", "host: a", "host: b").raftBindHost()).isEqualTo("0.0.0.0");
    NodeConfig own = load("bind: 0.0.0.0", "host: a, bind: '::1'", "host: b");
    assertThat(own.raftBindHost()).isEqualTo("::1");
    assertThat(own.apiAddresses().bindHosts()).containsExactly("::1");
  }

  @Test
  void advertisedHostAndPortDefaultSeparately() throws IOException {
    NodeConfig config = load("", "host: a, advertised-port: 17070", "host: b, advertised-host: c");

    assertThat(config.placement().nodes())
        .extracting(config.apiAddresses()::clientAddress)
        .containsExactly(new HostPort("a", 17_070), new HostPort("c", 7_070));
  }

  @Test
  void theKafkaListenerDefaultsToTheHostsOfTheClientPort() throws IOException {
    assertThat(load("", "host: a", "host: b, kafka-port: 9092").listeners()).isEmpty();
    assertThat(
            load("bind: 0.0.0.0", "host: a, advertised-host: c, kafka-port: 9092", "host: b")
                .listeners())
        .containsExactly(
            new ListenerAddress("kafka", List.of("0.0.0.0"), 9_092, new HostPort("c", 9_092)));
    assertThat(
            load(
                    "",
                    "host: a, kafka-port: 9092, kafka-advertised-host: k, kafka-advertised-port: 19092",
                    "host: b")
                .listeners())
        .containsExactly(
            new ListenerAddress("kafka", List.of("a"), 9_092, new HostPort("k", 19_092)));
  }

  @Test
  void theHttpListenerKnowsTheNamesOfItsNode() throws IOException {
    String node = "host: a, advertised-host: c, http-port: 7090, http-allowed-hosts: ";

    assertThat(load("", node + "[proxy]", "host: b").listeners().getFirst().otherHosts())
        .containsExactly("a", "c", "proxy");
    assertThatThrownBy(() -> load("", node + "[proxy, 'proxy:80']", "host: b"))
        .hasMessageContainingAll("nodes[0].http-allowed-hosts", "entry 2");
    assertThatThrownBy(() -> load("", "host: a, http-allowed-hosts: [proxy]", "host: b"))
        .hasMessageContaining("http-allowed-hosts' requires 'http-port'");
  }

  @Test
  void aListenerGetsItsOwnSettings() throws Exception {
    String node = "host: a, stomp-port: 61613, stomp-allowed-origins: ";

    assertThat(load("", node + "['https://app.example', '*']", "host: b").listeners())
        .extracting(address -> address.setting("allowed-origins"))
        .containsExactly(List.of("https://app.example", "*"));
    assertThatThrownBy(() -> load("", node + "[app.example]", "host: b"))
        .hasMessageContainingAll("nodes[0].stomp-allowed-origins", "entry 1");
    assertThatThrownBy(() -> load("", "host: a, mqtt-allowed-origins: ['*']", "host: b"))
        .hasMessageContaining("requires 'mqtt-port'");
  }

  @Test
  void mqttGetsItsVirtualHosts() throws Exception {
    String node =
        "host: a, mqtt-port: 1883, mqtt-virtual-host: iot, mqtt-certificate-virtual-hosts: ";

    assertThat(load("", node + "['shop:pump']", "host: b").listeners().getFirst().settings())
        .containsEntry("virtual-host", List.of("iot"))
        .containsEntry("certificate-virtual-hosts", List.of("shop:pump"));
    assertThatThrownBy(() -> load("", node + "[pump]", "host: b"))
        .hasMessageContainingAll("mqtt-certificate-virtual-hosts", "entry 1");
  }

  @Test
  void theDefaultMessageSizeOfKafkaClientsIsASize() throws Exception {
    String node = "host: a, kafka-port: 9092, kafka-message-bytes-max: ";

    assertThat(load("", node + "1MiB", "host: b").listeners())
        .extracting(address -> address.setting("message-bytes-max"))
        .containsExactly(List.of("1048576"));
    assertThatThrownBy(() -> load("", node + "34MiB", "host: b"))
        .hasMessageContaining("nodes[0].kafka-message-bytes-max");
  }

  @Test
  void aConsumerTimeoutIsADuration() throws Exception {
    String node = "host: a, amqp-port: 5672, amqp-consumer-timeout-millis: ";

    assertThat(load("", node + "24h", "host: b").listeners())
        .extracting(address -> address.setting("consumer-timeout-millis"))
        .containsExactly(List.of("86400000"));
    assertThatThrownBy(() -> load("", node + "0", "host: b"))
        .hasMessageContaining("nodes[0].amqp-consumer-timeout-millis");
  }

  @Test
  void rejectsAListenerThatIsNotOnTheClassPath() throws IOException {
    NodeConfig config = load("", "host: a, kafka-port: 9092", "host: b");

    assertThatThrownBy(() -> ListenChecks.requireInstalledListeners(config))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("'kafka-port'", "not on the class path", "listener-kafka");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "host: 'b:7070' | 'nodes[1].host' must be a host name or an IP address, without a port",
        "host: b, bind: 'all of them' | 'nodes[1].bind' must be a host name or an IP address",
        "host: b, advertised-host: 0.0.0.0 | to listen on all addresses, set 'bind'",
        "host: b, advertised-host: '::' | to listen on all addresses, set 'bind'",
        "host: b, advertised-host: a | 'nodes[1].advertised-host' results in a:7070, which nodes[0] already uses",
        "host: b, advertised-port: 0 | 'nodes[1].advertised-port' must be from 1 to 65535",
        "host: b, kafka-port: 7080 | 'nodes[1].kafka-port' results in b:7080, which nodes[1] already uses",
        "host: b, kafka-port: 0 | 'nodes[1].kafka-port' must be from 1 to 65535",
        "host: b, kafka-advertised-port: 9092 | 'nodes[1].kafka-advertised-port' requires 'kafka-port'",
        "host: b, kafka-port: 9092, kafka-advertised-host: 0.0.0.0 | 'nodes[1].kafka-advertised-host' must be an address",
        "host: b, kafka-port: 9092, kafka-advertised-port: 7070 | 'nodes[1].kafka-advertised-port' results in b:7070",
        "host: b, kafka-listeners: [{name: x, port: 1}] | 'nodes[1].kafka-listeners' requires 'kafka-port'",
        "host: b, kafka-port: 1, kafka-listeners: [{name: x, port: 1}] | 'nodes[1].kafka-listeners[0].port' results in b:1",
        "host: b, kafka-port: 1, kafka-listeners: [{name: A.b, port: 2}] | 'nodes[1].kafka-listeners[0].name' must be 1 to 32",
        "host: b, kafka-port: 1, kafka-listeners: [{name: x, port: 2}, {name: x, port: 3}] | 'nodes[1].kafka-listeners[1].name' is x",
        "host: b, kafka-port: 1, kafka-listeners: [{name: x, port: 2, prot: 3}] | nodes[1].kafka-listeners[0].prot",
      })
  void rejectsAddressesThatCannotWork(String second, String message) {
    assertThatThrownBy(() -> load("", "host: a", second))
        .isInstanceOf(StartException.class)
        .hasMessageContaining(message);
  }

  @Test
  void warnsWhenANodeBindsLoopbackAndAPeerIsElsewhere() throws IOException {
    assertThat(ListenChecks.loopbackWarning(load("", "host: 127.0.1.1", "host: 203.0.113.2")))
        .get()
        .asString()
        .contains("loopback address 127.0.1.1", "node 2 at 203.0.113.2", "set 'bind'");
    assertThat(ListenChecks.loopbackWarning(load("", "host: 127.0.1.1", "host: 127.0.0.1")))
        .isEmpty();
    assertThat(
            ListenChecks.loopbackWarning(
                load("bind: 0.0.0.0", "host: 127.0.1.1", "host: 203.0.113.2")))
        .isEmpty();
  }

  private NodeConfig load(String top, String first, String second) throws IOException {
    String yaml =
        """
        cluster: c
        data: d
        %s
        nodes:
          - {id: 1, port: 7070, raft-port: 7080, %s}
          - {id: 2, port: 7070, raft-port: 7080, %s}
        """
            .formatted(top, first, second);
    return NodeConfig.load(Files.writeString(directory.resolve("cluster.yaml"), yaml), 1);
  }
}
