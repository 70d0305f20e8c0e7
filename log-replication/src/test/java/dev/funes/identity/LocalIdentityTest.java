package dev.funes.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.NodeId;
import dev.funes.identity.IdentityRulesTest.Disk;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalIdentityTest {
  private static final ClusterTime TIME = ClusterTime.of(InstantSource.system());

  @TempDir Path directory;

  @Test
  void aPeersDirectoryIsOnDiskBeforeItsFirstRaftCallProceeds() throws Exception {
    PeerIdentity peer = IdentityRulesTest.identity(Disk.EMPTY, 2, false);
    LocalIdentity local = open(Disk.EMPTY);
    local.admit(IdentityText.encode(peer), false);
    assertThat(StoredIdentity.read(directory).identity().knowsDataOf(peer)).isFalse();
    local.admit(IdentityText.encode(peer), true);

    var restarted = new LocalIdentity(directory, StoredIdentity.read(directory), TIME, 0);
    assertThat(restarted.admit(IdentityText.encode(peer), true)).isEqualTo(peer.id());
    assertThatThrownBy(() -> restarted.admit(IdentityText.encode(peer.withDataId("wiped")), true))
        .hasMessageContaining("different data directories");
    assertThat(restarted.rejections()).isOne();
  }

  @Test
  void aPeerWithoutAnIdentityIsRejected() {
    assertThatThrownBy(() -> open(Disk.CURRENT).admit(null, true))
        .hasMessageContaining("does not say which cluster");
  }

  @Test
  void aMalformedHeaderIsRejectedAndAnUnknownKeyIsNot() throws Exception {
    LocalIdentity local = open(Disk.CURRENT);
    String valid = IdentityText.encode(IdentityRulesTest.identity(Disk.CURRENT, 2, true));
    assertThat(local.admit(valid + " later=1", true)).isEqualTo(new NodeId(2));
    for (String header :
        List.of("", "x", valid.replace("/200", ""), valid.replace("shop", "a\nb"))) {
      assertThatThrownBy(() -> local.admit(header, true)).hasMessageContaining("malformed");
    }
  }

  @Test
  void everyChangedByteOfTheFileIsNoticed() throws Exception {
    StoredIdentity written = open(Disk.CURRENT).current();
    assertThat(StoredIdentity.read(directory)).isEqualTo(written);
    Path file = directory.resolve("identity");
    byte[] intact = Files.readAllBytes(file);
    for (int i = 0; i < intact.length; i++) {
      byte[] changed = intact.clone();
      changed[i] ^= (byte) 0x81;
      Files.write(file, changed);
      assertThat(StoredIdentity.read(directory)).isNull();
    }
  }

  @Test
  void anOlderCopyIsRecognizedAfterAWrongClockStoredATimeFarAhead() throws Exception {
    AtomicLong now = new AtomicLong(1_800_000_000_000L);
    ClusterTime time = ClusterTime.of(() -> Instant.ofEpochMilli(now.get()));
    PeerIdentity ahead =
        IdentityRulesTest.identity(Disk.CURRENT, 1, true).runningAt(now.get() + 31_536_000_000L);
    LocalIdentity original =
        new LocalIdentity(directory, new StoredIdentity(ahead, List.of(ahead.node())), time, 0);
    StoredIdentity copy = original.current();
    now.addAndGet(27_000);
    original.store();
    PeerIdentity peer =
        IdentityRulesTest.identity(Disk.CURRENT, 2, true).having(original.current().identity());
    now.addAndGet(3_000);

    var restarted = new LocalIdentity(directory, original.current(), time, 3_000);
    var fromCopy = new LocalIdentity(directory, copy, time, 30_000);

    assertThat(peer.agreesWith(restarted.current().identity())).isTrue();
    assertThat(peer.agreesWith(copy.identity().whileDown())).isFalse();
    assertThat(peer.agreesWith(fromCopy.current().identity())).isFalse();
  }

  private LocalIdentity open(Disk disk) throws IOException {
    PeerIdentity own = IdentityRulesTest.identity(disk, 1, true);
    return new LocalIdentity(directory, new StoredIdentity(own, List.of(own.node())), TIME, 0);
  }
}
