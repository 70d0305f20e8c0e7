package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Error;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.NodeAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CoordinatorRouteTest {
  private static final ServerAddress GONE = new ServerAddress("gone", 1);

  private final NodeConnections connections =
      new NodeConnections(
          List.of(new ServerAddress("a", 1), new ServerAddress("b", 1), new ServerAddress("c", 1)),
          () -> 0);
  private final CoordinatorRoute route = new CoordinatorRoute(connections, Duration.ofMinutes(1));

  @AfterEach
  void close() {
    connections.close();
  }

  @Test
  void triesAnotherNodeWhenTheCoordinatorIsPartitioned() {
    ServerAddress before = route.next();
    route.found(before);
    assertThat(route.next()).isEqualTo(before);

    var _ = route.failed(before, CallFailure.of(error(ErrorCode.UNAVAILABLE).build()));

    assertThat(route.next()).isNotEqualTo(before);
  }

  @Test
  void triesAllNodesAfterRedirectsToADeadOne() {
    connections.failed(GONE);
    NodeAddress gone = NodeAddress.newBuilder().setNodeId(9).setHost("gone").setPort(1).build();
    CallFailure redirect = CallFailure.of(error(ErrorCode.NOT_LEADER).setLeader(gone).build());
    Set<ServerAddress> asked = new HashSet<>();

    for (int i = 0; i < 3; i++) {
      asked.add(route.next());
      var _ = route.failed(route.next(), redirect);
    }

    assertThat(asked).hasSize(3).doesNotContain(GONE);
  }

  private static Error.Builder error(ErrorCode code) {
    return Error.newBuilder().setCode(code).setMessage("as told");
  }
}
