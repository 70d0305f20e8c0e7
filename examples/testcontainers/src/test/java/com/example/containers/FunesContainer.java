package com.example.containers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;

/** One Funes node on random ports. Other containers reach it by its alias, on the usual ports. */
final class FunesContainer extends GenericContainer<FunesContainer> {
  FunesContainer(String image) {
    super(image);
    withExposedPorts(7070, 7090, 9092, 5672, 9324, 1883, 61613);
    // Kafka clients must be told the published port, which exists only once the container runs.
    withCreateContainerCmdModifier(
        command ->
            command.withEntrypoint(
                "sh",
                "-c",
                "until [ -s /tmp/options ]; do sleep 0.1; done; exec funes dev $(cat /tmp/options)"));
    waitingFor(Wait.forLogMessage(".*Press Ctrl-C.*", 1));
  }

  @Override
  protected void containerIsStarting(InspectContainerResponse container) {
    String options =
        "--nodes=1 --advertised-host=%s --advertised-port=%d --kafka-advertised-port=%d"
            .formatted(getHost(), getMappedPort(7070), getMappedPort(9092));
    copyFileToContainer(Transferable.of(options), "/tmp/options");
  }

  String address(int port) {
    return getHost() + ":" + getMappedPort(port);
  }
}
