package dev.funes.server.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Empty;
import dev.funes.broker.BrokerException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RequestLimitsTest {
  @Test
  void nestedPackedAndUnknownEntriesCount() throws IOException {
    var file = FileDescriptorProto.newBuilder().setName("not counted").addDependency("a");
    file.getSourceCodeInfoBuilder().addLocationBuilder().addPath(1).addPath(300);
    byte[] bytes = file.build().toByteArray();

    assertThat(RequestEntries.count(FileDescriptorProto.getDescriptor(), bytes)).isEqualTo(5);
    assertThat(RequestEntries.count(Empty.getDescriptor(), bytes)).isEqualTo(3 * 4);
  }

  @Test
  void aGroupCannotHideEntries() {
    assertThatThrownBy(
            () -> RequestEntries.count(Empty.getDescriptor(), new byte[] {0x0b, 8, 1, 0x0c}))
        .hasMessageContaining("group");
  }

  @Test
  void onePrincipalCannotTakeAllMemory() {
    var memory = new RequestMemory();
    long half = RequestMemory.PRINCIPAL_BYTES_MAX;
    Runnable release = memory.reserve("a", half);
    assertThatThrownBy(() -> memory.reserve("a", 1)).isInstanceOf(BrokerException.class);
    memory.reserve("b", half);

    release.run();
    release.run();
    memory.reserve("c", half);

    assertThatThrownBy(() -> memory.reserve("a", 1)).isInstanceOf(BrokerException.class);
  }
}
