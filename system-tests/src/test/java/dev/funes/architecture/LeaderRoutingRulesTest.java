package dev.funes.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that unary calls reach a leader only through {@code LeaderRouter} (ADR 53). */
class LeaderRoutingRulesTest {
  private static final String PEER_CALL =
      "(PeerClient|PeerPool)#(call|callDetached|read|write|listOffsets|allocateProducerId|commitOffsets)";
  private static final String LEADER_LOOKUP =
      "LeaderTracker#(of|known)|(Replica|MetadataGroup|DataGroup|NotLeader)#leader|Topology#leader.*";
  private static final String ROUTING = "(LeaderRouter|GroupRouting)#(route.*|redirect|target)";

  @Test
  void aClassThatFindsALeaderAndCallsPeersUsesTheRouter() throws IOException {
    Set<String> unrouted = callersOf(PEER_CALL);
    unrouted.retainAll(callersOf(LEADER_LOOKUP));
    unrouted.removeAll(callersOf(ROUTING));

    assertThat(unrouted)
        .containsExactlyInAnyOrder(
            // These collect reports from several nodes, and forward no request.
            "ActivitySampler",
            "DiskPoller",
            "TopicDescriptions",
            // Part of Raft membership, below the broker. Its response names the leader.
            "RaftGroupService");
  }

  @Test
  void onlyRoutingAndStreamsLearnLeadersFromResponses() throws IOException {
    assertThat(callersOf("LeaderTracker#(learn|confirmed)"))
        .containsExactlyInAnyOrder(
            "LeaderRouter",
            "LeaderTracker",
            "GroupRouting",
            "OffsetLookup",
            "AppendForwarder",
            "RoutingFetch");
  }

  /** Returns the top-level classes that use a member whose {@code Class#name} matches. */
  private static Set<String> callersOf(String members) throws IOException {
    Predicate<String> matches = Pattern.compile(members).asMatchPredicate();
    Set<String> callers = new TreeSet<>();
    for (JavaClass type : ShippedClasses.all()) {
      for (JavaAccess<?> access : type.getAccessesFromSelf()) {
        if (matches.test(access.getTargetOwner().getSimpleName() + "#" + access.getName())) {
          callers.add(topLevel(type).getSimpleName());
        }
      }
    }
    return callers;
  }

  private static JavaClass topLevel(JavaClass type) {
    return type.getEnclosingClass().map(LeaderRoutingRulesTest::topLevel).orElse(type);
  }
}
