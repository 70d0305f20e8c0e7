package dev.funes.replication.metadata;

import static dev.funes.security.ScramMechanism.SHA_256;
import static dev.funes.security.ScramMechanism.SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.log.LogSettings;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.metadata.MetadataCommand.AllocateOwnedProducerId;
import dev.funes.replication.metadata.MetadataCommand.AllocateProducerId;
import dev.funes.replication.metadata.MetadataCommand.ChangeSecurity;
import dev.funes.replication.metadata.MetadataCommand.CreateTopic;
import dev.funes.replication.security.AccountChange;
import dev.funes.replication.security.ProducerOwners;
import dev.funes.replication.security.SecurityMetadataCommand;
import dev.funes.replication.security.SecurityMetadataCommand.AddAccessKey;
import dev.funes.replication.security.SecurityMetadataCommand.AddAcls;
import dev.funes.replication.security.SecurityMetadataCommand.AlterQuota;
import dev.funes.replication.security.SecurityMetadataCommand.AlterUser;
import dev.funes.replication.security.SecurityMetadataCommand.Condition;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteAccessKey;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteUser;
import dev.funes.replication.security.SecurityMetadataCommand.RemoveAcls;
import dev.funes.replication.security.SecurityOutcome;
import dev.funes.replication.security.SecurityOutcome.AclsChanged;
import dev.funes.replication.security.SecurityOutcome.LimitExceeded;
import dev.funes.replication.security.SecurityOutcome.QuotaChanged;
import dev.funes.security.AccessKey;
import dev.funes.security.Acl;
import dev.funes.security.AclSelector;
import dev.funes.security.AclSelector.Names;
import dev.funes.security.HostPermission;
import dev.funes.security.Operation;
import dev.funes.security.Quota;
import dev.funes.security.RabbitAccount;
import dev.funes.security.ResourceType;
import dev.funes.security.SaltedHash;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.SecurityView;
import dev.funes.security.User;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users, access rules, quotas and producer id owners in the metadata and its stored formats. */
class SecurityStateTest {
  private static final NodeId NODE = new NodeId(1);
  private static final Placement PLACEMENT =
      Placement.of("test", List.of(new NodeEndpoint(NODE, "127.0.0.1", 7070, 7080)));
  private static final int LIMIT = 3;
  private static final Acl ORDERS = acl("orders", Acl.Pattern.LITERAL);
  private static final Acl EVERY = acl("*", Acl.Pattern.LITERAL);
  private static final Acl PREFIX = acl("ord", Acl.Pattern.PREFIX);

  /** The result of {@link #open}, written by a build that supports only feature level 1. */
  private static final String LEVEL_1_SNAPSHOT =
      """
      031f2d628f00000000000000020000000000000004000000000000000000000000000000030000000000000001
      00000000000000010000000100066f72646572730000000000000001000000030010000000000000000003e8ff
      ffffffffffffffffffffffffffffff010000000000000000000000000001000474657374000000010000000300
      0000010000000100001b9e00001ba800093132372e302e302e3100000000000300000001000000010000000100
      0000020000000100000001000000030000000100000001010000000102000000010008666c7573682e6d730001
      35
      """;

  /** The sections that level 2 adds, after {@link #everyCommand}. */
  private static final String LEVEL_2_SECTIONS =
      """
      03000000010005616c696365000000020000001000000000010700000001010000000109010000100000000001
      070000000102000000010900000000000000060000000a0002c3a900012a0000016e0000000002c3a900012a02
      00016e0002010002c3a900012a0300016e0103010002c3a900012a0000016e0004000002c3a900012a0100016e
      0105000002c3a900012a0200016e0006010002c3a900012a0300016e0107010002c3a900012a0000016e000800
      0002c3a900012a0100016e0109000002c3a900012a0200016e000a010000000100012a00000000000000010000
      000000000000000000030400000002000000020003626f62000000010005616c69636500000002
      """;

  /** The Raft entries of {@link #everyCommand}. */
  private static final String LEVEL_2_ENTRIES =
      """
      011f010005616c696365010000000100000010000000000107000000010100000001090000000000000003011f
      010005616c696365020000000101000010000000000107000000010200000001090000000000000003011f0100
      03626f620000000000000000010100000003011f020003626f62011f030000000b0002c3a900012a0000016e00
      00000002c3a900012a0100016e0101000002c3a900012a0200016e0002010002c3a900012a0300016e01030100
      02c3a900012a0000016e0004000002c3a900012a0100016e0105000002c3a900012a0200016e0006010002c3a9
      00012a0300016e0107010002c3a900012a0000016e0008000002c3a900012a0100016e0109000002c3a900012a
      0200016e000a0100000064011f0400000005000000010001780000000000000100017801000000000001000178
      02000000000001000178030000010002c3a90100012a0101000201010100011f0500012a0000000000000001ff
      ffffffffffffff0000000300000003011e0003626f6200000003
      """;

  @TempDir Path directory;
  private MetadataState state;
  private int index = 1;

  @BeforeEach
  void open() throws IOException {
    state = restore();
    apply(new PlacementCommand.Found(PLACEMENT));
    apply(new PlacementCommand.SetLevel(1, List.of(NODE)));
    apply(
        new TopicMetadataCommand.CreateConfiguredTopic(
            new CreateTopic("orders", 3, new LogSettings(1 << 20, 1_000, -1, -1), 10),
            Map.of("flush.ms", "5")));
    apply(new AllocateProducerId());
  }

  @Test
  void aSnapshotOfLevel1Opens() throws IOException {
    Files.write(
        directory.resolve(MetadataSnapshot.FILE),
        HexFormat.of().parseHex(unwrap(LEVEL_1_SNAPSHOT)));

    state = restore();
    assertThat(state.view().featureLevel()).isEqualTo(1);
    assertThat(state.view().topic("orders").configs()).containsKey("flush.ms");
    assertThat(security()).isEqualTo(SecurityView.EMPTY);
  }

  @Test
  void level2KeepsItsFormatsAndItsStateSurvivesARestart() throws IOException {
    apply(new PlacementCommand.SetLevel(2, List.of(NODE)));
    StringBuilder entries = new StringBuilder();
    for (MetadataCommand command : everyCommand()) {
      ByteBuffer entry = command.encode();
      byte[] bytes = new byte[entry.remaining()];
      entry.get(0, bytes);
      entries.append(HexFormat.of().formatHex(bytes));
      assertThat(MetadataCommand.decode(entry)).isEqualTo(command);
      apply(command);
    }
    long owned = allocate("alice");
    SecurityView before = security();
    String snapshot = snapshot();

    assertThat(entries).hasToString(unwrap(LEVEL_2_ENTRIES));
    assertThat(snapshot.substring(unwrap(LEVEL_1_SNAPSHOT).length()))
        .isEqualTo(unwrap(LEVEL_2_SECTIONS));
    state = restore();
    assertThat(security()).isEqualTo(before);
    assertThat(state.producerOwner(owned)).isEqualTo("alice");
    assertThat(allocate("alice")).isEqualTo(owned + 1);
  }

  @Test
  void everyTruncatedCommandIsMalformed() {
    for (MetadataCommand command : everyCommand()) {
      ByteBuffer entry = command.encode();
      for (int length = 0; length < entry.limit(); length++) {
        ByteBuffer truncated = entry.slice(0, length);
        assertThatThrownBy(() -> MetadataCommand.decode(truncated))
            .isInstanceOf(MalformedEntryException.class);
      }
    }
  }

  @Test
  void theCredentialVersionGrowsOnlyWhenAPasswordStopsWorking() throws IOException {
    change(set("alice", Condition.ABSENT, SHA_256, 1));
    long created = version("alice");

    change(set("alice", Condition.NONE, SHA_512, 1));
    SecurityView withBoth = security();
    change(set("alice", Condition.NONE, SHA_512, 1));
    assertThat(security()).isSameAs(withBoth);
    assertThat(version("alice")).isEqualTo(created);

    change(set("alice", Condition.PRESENT, SHA_512, 2));
    long replaced = version("alice");
    change(remove("alice", SHA_512));
    long removed = version("alice");
    change(remove("alice", SHA_256));
    assertThat(security().users()).isEmpty();
    change(set("alice", Condition.ABSENT, SHA_256, 1));

    assertThat(List.of(created, replaced, removed, version("alice")))
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void aRejectedCommandChangesNothing() throws IOException {
    for (String name : List.of("a", "b", "c")) {
      change(set(name, Condition.NONE, SHA_256, 1));
      change(new AlterQuota(name, new Quota(1, 0, 0), LIMIT));
    }
    change(new AddAcls(List.of(ORDERS, EVERY), LIMIT));
    SecurityView before = security();

    assertThat(change(set("a", Condition.ABSENT, SHA_256, 2)))
        .isEqualTo(new SecurityOutcome.UserExists("a"));
    assertThat(change(set("d", Condition.PRESENT, SHA_256, 2)))
        .isEqualTo(new SecurityOutcome.UnknownUser("d"));
    assertThat(change(new DeleteUser("d"))).isEqualTo(new SecurityOutcome.UnknownUser("d"));
    assertThat(change(remove("a", SHA_256, SHA_512)))
        .isEqualTo(new SecurityOutcome.UnknownCredential("a", SHA_512));
    assertThat(change(set("d", Condition.NONE, SHA_256, 1)))
        .isEqualTo(new LimitExceeded("users", LIMIT));
    assertThat(change(new AddAcls(List.of(PREFIX, acl("x", Acl.Pattern.PREFIX)), LIMIT)))
        .isEqualTo(new LimitExceeded("access rules", LIMIT));
    assertThat(change(new AlterQuota("d", new Quota(1, 0, 0), LIMIT)))
        .isEqualTo(new LimitExceeded("quotas", LIMIT));
    assertThat(security()).isSameAs(before);

    assertThat(change(set("a", Condition.NONE, SHA_256, 2)))
        .isEqualTo(new SecurityOutcome.UserChanged());
    assertThat(change(new AddAcls(List.of(ORDERS, PREFIX, PREFIX), LIMIT)))
        .isEqualTo(new AclsChanged(List.of(PREFIX)));
  }

  @Test
  void selectorsRemoveWhatKafkasFiltersRemove() throws IOException {
    assertThat(removed("orders", Names.ANY_PATTERN)).containsExactly(ORDERS);
    assertThat(removed("ord", Names.ANY_PATTERN)).containsExactly(PREFIX);
    assertThat(removed("ord", Names.LITERAL)).isEmpty();
    assertThat(removed("*", Names.LITERAL)).containsExactly(EVERY);
    assertThat(removed(null, Names.PREFIX)).containsExactly(PREFIX);
    assertThat(removed("orders", Names.MATCH)).containsExactlyInAnyOrder(ORDERS, EVERY, PREFIX);
    assertThat(removed("or", Names.MATCH)).containsExactly(EVERY);
    assertThat(security().acls()).containsExactlyInAnyOrder(ORDERS, PREFIX);
  }

  @Test
  void accountsChangeTogetherAndSurviveARestart() throws IOException {
    apply(new PlacementCommand.SetLevel(FeatureLevel.SUPPORTED, List.of(NODE)));
    var hash = new SaltedHash(SaltedHash.Algorithm.MD5, "AAAA");
    var put =
        new AccountChange.PutUser(
            "alice", List.of("x"), new AccountChange.Password(List.of(), hash));
    var topic = new HostPermission(new HostPermission.Key("v", ""), "", "w", "r");
    var other = HostPermission.uniform("v", "a");
    List<AccountChange> changes =
        List.of(
            put, new AccountChange.Grant("alice", topic), new AccountChange.Grant("alice", other));
    assertThat(change(new SecurityMetadataCommand.AlterAccounts(changes, LIMIT, 100)))
        .isInstanceOf(LimitExceeded.class);
    assertThat(change(new SecurityMetadataCommand.AlterAccounts(changes.reversed(), LIMIT, 200)))
        .isEqualTo(new SecurityOutcome.UnknownUser("alice"));
    assertThat(security()).isEqualTo(SecurityView.EMPTY);
    change(new SecurityMetadataCommand.AlterAccounts(changes, LIMIT, 200));
    long version = version("alice");
    change(new SecurityMetadataCommand.AlterAccounts(changes, LIMIT, 200));
    state.close();
    state = restore();

    var account =
        new RabbitAccount(true, hash, List.of("x"), Map.of(topic.key(), topic, other.key(), other));
    assertThat(security().users())
        .isEqualTo(Map.of("alice", new User("alice", Map.of(), version, account)));
    change(set("alice", Condition.PRESENT, SHA_256, 1));
    assertThat(security().account("alice")).isEqualTo(account.withoutPassword());
    assertThat(version("alice")).isGreaterThan(version);
  }

  @Test
  void accessKeysSurviveOtherChangesAndARestartButNotTheirUser() throws IOException {
    apply(new PlacementCommand.SetLevel(4, List.of(NODE)));
    AccessKey key = new AccessKey(-5, "alice", "s3cret", 9);
    assertThat(change(new AddAccessKey(key, 1)))
        .isEqualTo(new SecurityOutcome.UnknownUser("alice"));
    change(set("alice", Condition.ABSENT, SHA_256, 1));
    change(set("bob", Condition.ABSENT, SHA_256, 1));
    change(new AddAccessKey(key, 1));
    change(new AddAccessKey(new AccessKey(6, "bob", "other", 9), 1));
    assertThat(change(new AddAccessKey(new AccessKey(7, "alice", "more", 9), 1)))
        .isInstanceOf(SecurityOutcome.LimitExceeded.class);
    assertThat(change(new DeleteAccessKey("bob", -5)))
        .isEqualTo(new SecurityOutcome.UnknownAccessKey("bob", -5));
    change(new DeleteAccessKey("bob", 6));
    change(set("alice", Condition.PRESENT, SHA_256, 2));
    change(new AddAcls(List.of(ORDERS), LIMIT));
    change(new AlterQuota("alice", new Quota(1, 1, 1), LIMIT));
    state.close();
    state = restore();

    assertThat(security().accessKeys()).isEqualTo(Map.of(-5L, key));
    assertThat(security().toString()).doesNotContain("s3cret");
    assertThat(security().isRevoked(key.principal(), 0)).isFalse();

    change(remove("alice", SHA_256));
    change(set("alice", Condition.ABSENT, SHA_256, 1));
    assertThat(security().accessKeys()).isEmpty();
    assertThat(security().isRevoked(key.principal(), 0)).isTrue();
  }

  @Test
  void aQuotaChangesLimitByLimitAndDisappearsWithItsLast() throws IOException {
    int keep = AlterQuota.KEEP;
    change(new AlterQuota("alice", new Quota(10, keep, 3), LIMIT));

    assertThat(change(new AlterQuota("alice", new Quota(0, 20, keep), LIMIT)))
        .isEqualTo(new QuotaChanged(new Quota(10, 0, 3), new Quota(0, 20, 3)));
    change(new AlterQuota("alice", new Quota(keep, 0, 0), LIMIT));
    assertThat(security().quotas()).isEmpty();
  }

  @Test
  void aFullOwnerTableEvictsWhoAllocatedLeastRecentlyAlsoAfterARestart() throws IOException {
    apply(new PlacementCommand.SetLevel(2, List.of(NODE)));
    List<Long> ids = new ArrayList<>();
    for (String owner : List.of("a", "b", "c", "a")) {
      ids.add(allocate(owner));
    }
    state.close();
    state = restore();
    ids.add(allocate("d"));

    assertThat(ids).doesNotHaveDuplicates().allMatch(ProducerOwners::hasOwner);
    assertThat(ids).extracting(state::producerOwner).containsExactly("a", null, "c", "a", "d");
    assertThat(ProducerOwners.hasOwner(producerId(new AllocateProducerId()))).isFalse();
    assertThat(ProducerOwners.hasOwner(-1)).isFalse();
  }

  /** Uses every command, and the code of every enum constant, of feature level 2. */
  private static List<MetadataCommand> everyCommand() {
    List<Acl> acls = new ArrayList<>();
    for (Operation operation : EnumSet.range(Operation.ALL, Operation.IDEMPOTENT_WRITE)) {
      int i = acls.size();
      acls.add(
          new Acl(
              "é",
              "*",
              List.of(
                      ResourceType.CLUSTER,
                      ResourceType.TOPIC,
                      ResourceType.GROUP,
                      ResourceType.TRANSACTIONAL_ID)
                  .get(i % 4),
              "n",
              i % 2 == 0 ? Acl.Pattern.LITERAL : Acl.Pattern.PREFIX,
              operation,
              i % 4 < 2 ? Acl.Effect.ALLOW : Acl.Effect.DENY));
    }
    List<AclSelector> selectors = new ArrayList<>();
    for (Names names : Names.values()) {
      selectors.add(new AclSelector(null, null, null, "x", names, null, null));
    }
    selectors.add(
        new AclSelector(
            "é", "*", ResourceType.TOPIC, null, Names.PREFIX, Operation.READ, Acl.Effect.ALLOW));
    return List.of(
        new ChangeSecurity(set("alice", Condition.ABSENT, SHA_256, 1)),
        new ChangeSecurity(set("alice", Condition.PRESENT, SHA_512, 2)),
        new ChangeSecurity(remove("bob", SHA_512)),
        new ChangeSecurity(new DeleteUser("bob")),
        new ChangeSecurity(new AddAcls(acls, 100)),
        new ChangeSecurity(new RemoveAcls(selectors)),
        new ChangeSecurity(new AlterQuota("*", new Quota(1, AlterQuota.KEEP, 3), LIMIT)),
        new AllocateOwnedProducerId("bob", LIMIT));
  }

  private List<Acl> removed(String name, Names names) throws IOException {
    change(new AddAcls(List.of(ORDERS, EVERY, PREFIX), LIMIT));
    AclSelector selector = new AclSelector(null, null, null, name, names, null, null);
    return ((AclsChanged) change(new RemoveAcls(List.of(selector)))).acls();
  }

  private static Acl acl(String topic, Acl.Pattern pattern) {
    return new Acl(
        "alice", "*", ResourceType.TOPIC, topic, pattern, Operation.READ, Acl.Effect.ALLOW);
  }

  private static AlterUser set(
      String name, Condition condition, ScramMechanism mechanism, int key) {
    ScramCredential credential =
        new ScramCredential(
            mechanism, 4096, new byte[] {7}, new byte[] {(byte) key}, new byte[] {9});
    return new AlterUser(name, condition, List.of(credential), List.of(), LIMIT);
  }

  private static AlterUser remove(String name, ScramMechanism... mechanisms) {
    return new AlterUser(name, Condition.NONE, List.of(), List.of(mechanisms), LIMIT);
  }

  private long version(String name) {
    return security().users().get(name).credentialVersion();
  }

  private SecurityView security() {
    return state.view().security();
  }

  private long allocate(String owner) throws IOException {
    return producerId(new AllocateOwnedProducerId(owner, LIMIT));
  }

  private long producerId(MetadataCommand command) throws IOException {
    return ((MetadataReply.ProducerId) apply(command)).producerId();
  }

  private SecurityOutcome change(SecurityMetadataCommand command) throws IOException {
    return ((MetadataReply.OfSecurity) apply(new ChangeSecurity(command))).outcome();
  }

  private MetadataReply apply(MetadataCommand command) throws IOException {
    return MetadataReply.decode(state.apply(2, index++, command.encode()));
  }

  private String snapshot() throws IOException {
    state.close();
    return HexFormat.of().formatHex(Files.readAllBytes(directory.resolve(MetadataSnapshot.FILE)));
  }

  private static String unwrap(String hex) {
    return hex.replace("\n", "");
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
