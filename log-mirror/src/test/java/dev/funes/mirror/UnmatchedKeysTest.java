package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnmatchedKeysTest {
  private final UnmatchedKeys keys = new UnmatchedKeys(10);

  @Test
  void onlyALaterRecordWithTheSameKeyExplainsAMissingOne() {
    keys.add(0, key(1), false);
    keys.add(1, key(1), true);
    keys.add(2, key(2), false);
    assertThat(keys.firstOffset()).isOne();

    keys.add(3, key(1), false);
    assertThat(keys.isEmpty()).isTrue();
  }

  @Test
  void aSuccessorThatIsAlsoMissingNeedsItsOwnSuccessor() {
    keys.add(1, key(1), true);
    keys.add(2, key(2), true);
    keys.add(3, key(1), true);
    assertThat(keys.firstOffset()).isEqualTo(2);

    keys.add(4, key(2), false);
    assertThat(keys.firstOffset()).isEqualTo(3);
  }

  @Test
  void furtherPassesCheckEachKeyBeyondTheLimit() {
    for (int lost = 0; lost < 100; lost++) {
      List<Long> found = new ArrayList<>();
      for (var pass = new UnmatchedKeys(10); pass != null; pass = pass.remainder()) {
        for (int offset = 0; offset < 200; offset++) {
          if (offset != 100 + lost) {
            pass.add(offset, key(offset % 100), offset < 100);
          }
        }
        if (!pass.isEmpty()) {
          found.add(pass.firstOffset());
        }
      }
      assertThat(found).containsExactly((long) lost);
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
