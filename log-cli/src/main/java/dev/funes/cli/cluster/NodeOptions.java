package dev.funes.cli.cluster;

import dev.funes.client.ClusterNode;
import picocli.CommandLine.Option;

/** The options that say where a new node is. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class NodeOptions {
  @Option(
      names = "--id",
      required = true,
      paramLabel = "ID",
      description =
          "ID of the new node, 1 to 1,000,000. The ID of a removed node cannot be reused.")
  private int id;

  @Option(
      names = "--host",
      required = true,
      paramLabel = "HOST",
      description = "Host that other nodes use to reach the new node (not its advertised host).")
  private String host;

  @Option(
      names = {"-p", "--port"},
      required = true,
      paramLabel = "PORT",
      description = "Client port of the new node.")
  private int port;

  @Option(
      names = "--raft-port",
      required = true,
      paramLabel = "PORT",
      description = "Raft port of the new node.")
  private int raftPort;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      defaultValue = "",
      description = "Zone of the new node, such as a rack or site.")
  private String zone;

  ClusterNode node() {
    return new ClusterNode(id, host, port, raftPort, zone);
  }
}
