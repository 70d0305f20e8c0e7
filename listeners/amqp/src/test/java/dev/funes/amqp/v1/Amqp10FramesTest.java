package dev.funes.amqp.v1;

import static dev.funes.amqp.v1.FrameClient.HEADER;
import static dev.funes.amqp.v1.FrameClient.SASL_HEADER;
import static dev.funes.amqp.v1.FrameClient.data;
import static dev.funes.amqp.v1.FrameClient.receiver;
import static dev.funes.amqp.v1.FrameClient.sender;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.amqp.Amqp;
import dev.funes.amqp.TestBroker;
import dev.funes.amqp.v1.message.AmqpTypes;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.net.SocketException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** The handshake, heartbeats and malformed input. */
@Tag("cluster")
class Amqp10FramesTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final Amqp10Clients clients = new Amqp10Clients(BROKER);

  private String address;

  @BeforeEach
  void declareQueue() throws Exception {
    TestBroker.onlyFunes();
    address = "/queues/" + Amqp.queue(BROKER.channel());
  }

  @Test
  void aClientMaySkipSaslOrSendItsFramesAhead() throws Exception {
    clients.socket().open(new Open()).begin(1);

    FrameClient client = clients.socket();
    client.write(conversation());

    assertThat(new String(client.socket.getInputStream().readAllBytes(), UTF_8))
        .contains(address)
        .doesNotContain("amqp:");
    FrameClient reader = clients.session();
    reader.send(reader.credit(reader.attach(receiver(address)), 1));
    assertThat(reader.receive().text()).isEqualTo("ahead");
  }

  @Test
  void anUnknownLayerOrMechanismIsRefused() throws Exception {
    assertThat(clients.socket().exchangeHeader("AMQP\2\1\0\0".getBytes(UTF_8)))
        .isEqualTo(SASL_HEADER);
    assertThat(clients.socket().logIn("GSSAPI", "")).isEqualTo(SaslCode.AUTH);
    assertThat(clients.socket().logIn("PLAIN", "\0\0" + "t".repeat(12_000))).isEqualTo(SaslCode.OK);
  }

  @Test
  void anIdleConnectionGetsHeartbeats() throws Exception {
    FrameClient client = clients.socket().logIn().open(new Open().setIdleTimeout(500));
    client.write(FrameClient.frame(0, new byte[0], new byte[0]));

    assertThat(client.read()).isNull();
    assertThat(client.read()).isNull();
  }

  @Test
  void anInvalidOpenNamesItsField() throws Exception {
    assertThat(clients.socket().open(new Open().setIdleTimeout(1)).error())
        .contains("idle-time-out");
    assertThat(clients.socket().open(new Open().setMaxFrameSize(20)).error())
        .contains("max-frame-size");
    assertThat(clients.socket().open(new Open().setHostname("vhost:\n")).error())
        .contains("virtual host");
  }

  @Test
  void aBadFrameClosesOnlyItsConnection() throws Throwable {
    FrameClient bystander = clients.session();
    bystander.attach(sender(address));

    assertThat(reason(c -> c.write(hex("ffffffff02000000")))).contains("framing-error", "131072");
    assertThat(reason(c -> c.write(hex("0000000702000000")))).contains("framing-error");
    assertThat(reason(c -> c.write(hex("00000008ff000000")))).contains("decode-error");
    assertThat(reason(c -> c.write(hex("000000090207000040")))).contains("decode-error");
    assertThat(reason(c -> c.write(hex("0000000c0200000000531445")))).contains("decode-error");
    assertThat(reason(c -> c.write(FrameClient.saslInit("PLAIN", "\0a\0b"))))
        .contains("decode-error");
    assertThat(reason(c -> c.write(hex("0000000c0200000900531745"))))
        .contains("channel 9 has no session");
    assertThat(reason(c -> c.send(new Open().setContainerId("again")))).contains("one open");
    assertThat(reason(c -> c.send(c.transfer(5), data("a")))).contains("unattached-handle");
    assertThat(reason(c -> c.send(new Transfer().setHandle(0), data("a")))).contains("delivery-id");
    assertThat(reason(c -> c.send(c.transfer(0).setResume(true), data("a"))))
        .contains("not-implemented", "resuming");
    assertThat(reason(c -> c.send(sender(address).setName("b").setHandle(0))))
        .contains("handle-in-use");
    assertThat(reason(c -> c.send(sender(address).setName("b").setHandle(1_024)))).contains("1023");
    assertThat(reason(c -> c.send(sender(address).setName("link-0").setHandle(1))))
        .contains("link-0");

    assertThat(bystander.publish(0, data("a"))).isInstanceOf(Accepted.class);
  }

  @Test
  void valuesThatWouldExpandAreNotDecoded() throws Throwable {
    String nulls = "f0" + "00000005" + "0000ffff" + "41";
    String arrays = "d0%08x%08x".formatted(4 + 10 * 5_000, 5_000) + nulls.repeat(5_000);
    String described =
        "f0%08x00000001".formatted(6 + 3 * 20_000) + "005301".repeat(20_000) + "5001";
    for (String value : List.of(described, "f0000000057fffffff41", "00".repeat(60_000), arrays)) {
      String properties = "d1%08x00000002a30161".formatted(7 + value.length() / 2) + value;
      String open =
          "005310d0%08x0000000aa100".formatted(14 + properties.length() / 2) + "40".repeat(8);
      byte[] frame = FrameClient.frame(0, hex(open + properties), new byte[66_000]);

      assertThat(reason(c -> c.write(frame)))
          .contains("decode-error")
          .containsPattern("more elements|nested|must be an AMQP primitive");
    }
  }

  @Test
  void damagedConversationsCauseNoInternalErrorAndLeaveNothingBehind() throws Exception {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    Random random = new Random(seed);
    double internalErrors = metric("amqp.errors", "code", "amqp:internal-error");
    for (int round = 0; round < Integer.getInteger("funes.rounds", 300); round++) {
      byte[] bytes = conversation();
      for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
        int at = random.nextInt(bytes.length);
        bytes[at] =
            (byte) (random.nextBoolean() ? random.nextInt() : bytes[random.nextInt(bytes.length)]);
      }
      try (FrameClient client = new FrameClient(BROKER.address())) {
        client.write(bytes);
        client.write(new byte[OpenFrames.FRAME_BYTES_MAX]); // Completes a frame with a wrong size.
        client.socket.getInputStream().readAllBytes();
      } catch (SocketException reset) {
        assertThat(bytes)
            .as("seed %d, round %d", seed, round)
            .matches(sent -> !Arrays.equals(sent, 0, 8, SASL_HEADER, 0, 8));
      }
    }

    assertThat(metric("amqp.errors", "code", "amqp:internal-error"))
        .as("seed %d", seed)
        .isEqualTo(internalErrors);
    Amqp.eventually()
        .alias("seed " + seed)
        .until(() -> metric("amqp.consumers") == 0 && metric("amqp.channels") == 1);
  }

  private static double metric(String name, String... tags) {
    return Amqp10Clients.metric(BROKER, name, tags);
  }

  /** Has every kind of frame, and waits for no response. */
  private byte[] conversation() {
    var out = new ByteArrayOutputStream();
    out.writeBytes(SASL_HEADER);
    out.writeBytes(FrameClient.saslInit("ANONYMOUS", "me"));
    out.writeBytes(HEADER);
    for (Performative body :
        List.of(
            new Open()
                .setContainerId("c")
                .setMaxFrameSize(512)
                .setChannelMax(9)
                .setProperties(Map.of(Symbol.valueOf("product"), "p")),
            new Begin().setNextOutgoingId(0).setIncomingWindow(9).setOutgoingWindow(9),
            sender(address).setName("s").setHandle(0),
            receiver(address).setName("r").setHandle(1),
            new Transfer().setHandle(0).setDeliveryId(0).setDeliveryTag(new byte[1]).setMore(false),
            new Flow()
                .setIncomingWindow(9)
                .setNextOutgoingId(1)
                .setOutgoingWindow(9)
                .setHandle(1)
                .setLinkCredit(1)
                .setDrain(true)
                .setEcho(true),
            new Detach().setHandle(0),
            new Disposition()
                .setRole(Role.RECEIVER)
                .setFirst(0)
                .setLast(0xffffffffL)
                .setState(new Modified(true, false)),
            new End(),
            new Close())) {
      out.writeBytes(
          FrameClient.frame(
              0, AmqpTypes.encode(body), body instanceof Transfer ? data("ahead") : new byte[0]));
    }
    return out.toByteArray();
  }

  private String reason(ThrowingConsumer<FrameClient> mistake) throws Throwable {
    FrameClient client = clients.session();
    client.attach(sender(address));
    mistake.accept(client);
    String error = client.error();
    assertThat(error).startsWith("connection").doesNotContain("internal-error");
    assertThatThrownBy(client::read).isInstanceOf(EOFException.class);
    return error;
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
