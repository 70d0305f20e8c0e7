package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.metadata.MetadataCommand.ChangeSecurity;
import dev.funes.replication.node.HeapCost;
import dev.funes.replication.security.RoleCodec;
import dev.funes.replication.security.SecurityCodec;
import dev.funes.replication.security.SecurityMetadataCommand;
import dev.funes.replication.security.SecurityMetadataCommand.AlterRole;
import dev.funes.replication.security.SecurityMetadataCommand.Condition;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteRole;
import dev.funes.replication.security.SecurityMetadataCommand.Edit;
import dev.funes.replication.security.SecurityMetadataCommand.RoleLimits;
import dev.funes.replication.security.SecurityOutcome;
import dev.funes.replication.security.SecurityOutcome.LimitExceeded;
import dev.funes.replication.security.SecurityOutcome.RoleChanged;
import dev.funes.replication.security.SecurityOutcome.UnknownRole;
import dev.funes.security.Acl;
import dev.funes.security.Operation;
import dev.funes.security.ResourceType;
import dev.funes.security.RoleMember;
import dev.funes.security.SecurityView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Roles in the metadata and its stored formats. */
class RoleStateTest {
  private static final Placement PLACEMENT =
      Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "127.0.0.1", 7070, 7080)));
  private static final RoleLimits LIMITS = new RoleLimits(4, 3, 5, 2, 3, 2);
  private static final RoleMember ANN = RoleMember.user("ann");
  private static final RoleMember STAFF = RoleMember.tokenGroup("staff");

  @TempDir private Path directory;
  private MetadataState state;
  private long index = 1;

  @BeforeEach
  void open() throws IOException {
    state = restore();
    for (MetadataCommand command :
        List.of(
            new PlacementCommand.Found(PLACEMENT),
            new PlacementCommand.SetLevel(18, List.of(new NodeId(1))))) {
      var _ = state.apply(2, index++, command.encode());
    }
  }

  @Test
  void aChangeReportsOnlyItsEffect() throws IOException {
    assertThat(change(adding("r", rules("a", "a"), List.of(ANN))))
        .isEqualTo(new RoleChanged(true, rules("a"), List.of(), List.of(ANN), List.of()));

    var edit =
        new AlterRole(
            "r",
            Condition.PRESENT,
            new Edit<>(rules("a", "b"), rules("a", "absent"), false),
            new Edit<>(List.of(STAFF), List.of(), true),
            LIMITS);
    assertThat(change(edit))
        .isEqualTo(new RoleChanged(false, rules("b"), List.of(), List.of(STAFF), List.of(ANN)));
    SecurityView before = security();
    assertThat(change(edit))
        .isEqualTo(new RoleChanged(false, List.of(), List.of(), List.of(), List.of()));
    assertThat(security()).isSameAs(before);

    assertThat(change(new DeleteRole("r"))).isInstanceOf(RoleChanged.class);
    assertThat(security()).isEqualTo(SecurityView.EMPTY);
    assertThat(change(edit)).isEqualTo(new UnknownRole("r"));
    assertThat(change(new DeleteRole("r"))).isEqualTo(new UnknownRole("r"));
  }

  @Test
  void aChangeBeyondALimitChangesNothing() throws IOException {
    change(adding("r1", rules("a", "b"), List.of(ANN, STAFF, RoleMember.user("bob"))));
    change(adding("r2", rules("a"), List.of(ANN)));
    change(adding("r3", List.of(), List.of()));
    change(adding("r4", List.of(), List.of()));
    SecurityView before = security();
    List<RoleMember> two = List.of(RoleMember.user("cy"), RoleMember.user("di"));

    assertThat(
            List.of(
                change(adding("r5", List.of(), List.of())),
                change(adding("r1", rules("c"), List.of())),
                change(adding("r3", rules("c"), List.of(STAFF))),
                change(adding("r1", List.of(), two)),
                change(adding("r3", List.of(), two)),
                change(adding("r3", List.of(), List.of(ANN)))))
        .containsExactly(
            new LimitExceeded("roles", 4),
            new LimitExceeded("access rules in role r1", 2),
            new LimitExceeded("access rules in roles", 3),
            new LimitExceeded("members in role r1", 3),
            new LimitExceeded("members of roles", 5),
            new LimitExceeded("roles for user ann", 2));
    assertThat(security()).isSameAs(before);
    assertThat(HeapCost.of(before))
        .isEqualTo(HeapCost.NONE.plus(HeapCost.SECURITY_ENTRY, 4 + 3 + 4));
  }

  @Test
  void rolesSurviveASnapshot() throws IOException {
    change(adding("r", rules("b", "a"), List.of(STAFF, ANN)));
    change(adding("empty", List.of(), List.of()));
    SecurityView before = security();

    state.close();
    state = restore();

    assertThat(security()).isEqualTo(before).isNotSameAs(before);
    assertThat(security().roles().namesOf(STAFF)).containsExactly("r");
  }

  @Test
  void theStoredLayoutsArePermanent() throws IOException {
    AlterRole command = adding("r", rules("a"), List.of(STAFF));
    String rules = "00000001" + "00012a" + "00012a" + "01" + "000161" + "000100";
    String members = "00000001" + "01" + "00057374616666";
    String nothingRemoved = "00000000" + "00";
    String limits = "000000040000000300000005000000020000000300000002";
    change(command);

    assertThat(hex(SecurityCodec.encode(command)))
        .isEqualTo(
            "09" + "000172" + "00" + rules + nothingRemoved + members + nothingRemoved + limits);
    assertThat(hex(SecurityCodec.encode(new DeleteRole("r")))).isEqualTo("0a" + "000172");
    assertThat(hex(RoleCodec.encode(security().roles())))
        .isEqualTo("00000001" + "000172" + rules + members);
  }

  private static String hex(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return HexFormat.of().formatHex(copy);
  }

  private static AlterRole adding(String name, List<Acl> rules, List<RoleMember> members) {
    return new AlterRole(
        name,
        Condition.NONE,
        new Edit<>(rules, List.of(), false),
        new Edit<>(members, List.of(), false),
        LIMITS);
  }

  private static List<Acl> rules(String... topics) {
    return Stream.of(topics)
        .map(topic ->
            new Acl(
                "*",
                "*",
                ResourceType.TOPIC,
                topic,
                Acl.Pattern.LITERAL,
                Operation.READ,
                Acl.Effect.ALLOW))
        .toList();
  }

  private SecurityView security() {
    return state.view().security();
  }

  private SecurityOutcome change(SecurityMetadataCommand command) throws IOException {
    var reply = MetadataReply.decode(state.apply(2, index++, new ChangeSecurity(command).encode()));
    return ((MetadataReply.OfSecurity) reply).outcome();
  }

  private MetadataState restore() throws IOException {
    return MetadataState.restore(
        directory,
        PLACEMENT,
        ReplicaLimits.DEFAULTS,
        InstantSource.fixed(Instant.EPOCH),
        new CatchUp(1L << 30, (_, _) -> {}, () -> new DiskReserve.State(Long.MAX_VALUE, 0, false)));
  }
}
