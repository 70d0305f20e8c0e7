package dev.funes.server.grpc;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.funes.broker.routing.NodeAddresses;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Subscription;
import dev.funes.client.TopicPartition;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.pki.CertifiedKey;
import dev.funes.security.tls.Pem;
import dev.funes.server.testing.FunesCluster;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.NettySslContextServerCredentials;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client's TLS: the files that it accepts, and its errors when a handshake fails. */
@Tag("slow")
class ClientTlsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  private final Instant tomorrow = Instant.now().plus(Duration.ofDays(1));

  @TempDir Path directory;
  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(Server::shutdownNow);
  }

  /** A client that retried until its timeout would report TIMEOUT or UNREACHABLE. */
  private static ClientConfig.Builder at(String addresses) {
    return ClientConfig.builder().servers(addresses).requestTimeout(Duration.ofSeconds(60));
  }

  private static ClientConfig.Builder admin(String addresses) {
    return at(addresses)
        .tls(CLUSTER.caFile())
        .certificate(CLUSTER.certificateFile("admin"), CLUSTER.keyFile("admin"));
  }

  private static void assertConnects(ClientConfig.Builder config) {
    try (Admin admin = Admin.open(config.build())) {
      assertThat(admin.describeCluster().nodes()).hasSize(1);
    }
  }

  private static void assertEveryClientFails(ClientConfig.Builder builder, String message) {
    ClientConfig config = builder.build();
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config);
        Consumer reader = Consumer.open(config, null);
        Consumer member = Consumer.open(config, "group")) {
      List<Runnable> operations =
          List.of(
              admin::listTopics,
              () -> producer.send(ProducerRecord.of("t", null, null)).join(),
              () -> {
                reader.assign(List.of(new TopicPartition("t", 0)));
                reader.poll(Duration.ofSeconds(60));
              },
              () -> {
                member.subscribe(Subscription.to("t"));
                member.poll(Duration.ofSeconds(60));
              });
      for (Runnable operation : operations) {
        Throwable thrown = catchThrowableOfType(RuntimeException.class, operation::run);
        assertThat(thrown instanceof CompletionException ? thrown.getCause() : thrown)
            .hasMessageContaining(message)
            .hasFieldOrPropertyWithValue("code", ErrorCode.UNAUTHENTICATED);
      }
    }
  }

  /** Describes a cluster of one node. */
  private static final class SingleNode extends ClusterServiceGrpc.ClusterServiceImplBase {
    @Override
    public void describeCluster(
        DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
      var response = DescribeClusterResponse.newBuilder();
      response
          .addNodesBuilder()
          .setReachable(true)
          .setAddress(NodeAddresses.of(CLUSTER.node(1).replica().placement().nodes().getFirst()));
      out.onNext(response.build());
      out.onCompleted();
    }
  }

  private String serve(ServerCredentials credentials) throws IOException {
    servers.add(
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
            .addService(new SingleNode())
            .build()
            .start());
    return "127.0.0.1:" + servers.getLast().getPort();
  }

  private String serveCertificateFor(String host, Instant expiry) throws IOException {
    Path certificate = directory.resolve("node.pem");
    Path key = directory.resolve("node.key");
    CertificateAuthority.read(CLUSTER.caFile(), CLUSTER.caFile().resolveSibling("ca.key"))
        .issueNode("test", 9, List.of(host), expiry)
        .write(certificate, key);
    return serve(TlsServerCredentials.create(certificate.toFile(), key.toFile()));
  }

  @Test
  void plaintextAgainstATlsPort() {
    assertEveryClientFails(at(CLUSTER.addresses()), "the node requires TLS");
  }

  @Test
  void tlsAgainstAPlaintextPort() throws IOException {
    assertEveryClientFails(admin(serve(InsecureServerCredentials.create())), "does not use TLS");
  }

  @Test
  void aPasswordAloneTurnsTlsOnWithTheSystemsRoots() {
    assertEveryClientFails(
        at(CLUSTER.addresses()).password("alice", "secret"), "not trusted by the system's roots");
  }

  @Test
  void aNodeFromAnotherAuthority() throws IOException {
    Path ca = directory.resolve("other.pem");
    CertificateAuthority.create(tomorrow).own().write(ca, directory.resolve("other.key"));

    assertEveryClientFails(
        admin(CLUSTER.addresses()).tls(ca), "not issued by an authority in " + ca);
  }

  @Test
  void aCertificateForAnotherHostOrAnExpiredOne() throws IOException {
    assertEveryClientFails(
        admin(serveCertificateFor("other.test", tomorrow)), "not valid for the host '127.0.0.1'");
    assertEveryClientFails(
        admin(serveCertificateFor("127.0.0.1", Instant.now().minusSeconds(60))), "has expired");
  }

  @Test
  void oneMisconfiguredNodeDoesNotStopAClient() throws IOException {
    String addresses = serveCertificateFor("other.test", tomorrow) + "," + CLUSTER.addresses();

    for (int i = 0; i < 6; i++) { // The client shuffles the addresses.
      assertConnects(admin(addresses));
    }
  }

  @Test
  void aRejectedClientCertificateIsNamedAndItsRenewalIsPickedUp() throws IOException {
    Path certificate = directory.resolve("admin.pem");
    Path key = directory.resolve("admin.key");
    CertificateAuthority.create(tomorrow).issueUser("admin", tomorrow).write(certificate, key);

    try (Admin admin =
        Admin.open(admin(CLUSTER.addresses()).certificate(certificate, key).build())) {
      assertThat(catchThrowableOfType(FunesException.class, admin::describeCluster))
          .hasMessageContaining("rejected the client certificate " + certificate);

      Files.copy(
          CLUSTER.certificateFile("admin"), certificate, StandardCopyOption.REPLACE_EXISTING);
      Files.copy(CLUSTER.keyFile("admin"), key, StandardCopyOption.REPLACE_EXISTING);
      assertThat(admin.describeCluster().nodes()).hasSize(1);
    }
  }

  @Test
  void pemFilesWorkAsPeopleSaveThem() throws IOException {
    String ca = Files.readString(CLUSTER.caFile());
    String certificate = Files.readString(CLUSTER.certificateFile("admin"));
    String sec1 = traditional(Pem.privateKey(CLUSTER.keyFile("admin")));
    assertThat(sec1).startsWith("-----BEGIN EC PRIVATE KEY");
    Path both = write(("Bag Attributes\n" + sec1 + certificate.indent(4)).getBytes(UTF_8));
    Path wide = write(ca.getBytes(UTF_16));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> at(CLUSTER.addresses()).tls(wide).build())
        .withMessageContaining("is not UTF-8 text (line 1); save it as UTF-8");

    assertConnects(
        at(CLUSTER.addresses())
            .tls(write(("\uFEFF" + ca.replace("\n", "\r\n")).getBytes(UTF_8)))
            .certificate(both, both));
  }

  @Test
  void anRsaKeyInPkcs1FormatIsMatchedWithItsCertificate() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048); // The default size can take many seconds.
    KeyPair pair = generator.generateKeyPair();
    Object certificate = certificate("admin", pair);
    String pkcs1 = traditional(pair.getPrivate());
    assertThat(pkcs1).startsWith("-----BEGIN RSA PRIVATE KEY");
    Path both = write((traditional(certificate) + pkcs1).getBytes(UTF_8));

    assertConnects(admin(CLUSTER.addresses()).certificate(both, both));
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp384r1", "secp521r1", "Ed25519"})
  void keysOfEveryTypeWorkWithBoringSslOnTheClassPath(String type) throws Exception {
    assertThat(OpenSsl.isAvailable()).isTrue();
    KeyPairGenerator generator =
        KeyPairGenerator.getInstance(type.startsWith("secp") ? "EC" : type);
    if (type.startsWith("secp")) {
      generator.initialize(new ECGenParameterSpec(type));
    }
    KeyPair pair = generator.generateKeyPair();
    X509Certificate certificate = certificate("admin", pair);
    Path certificateFile = directory.resolve("own.pem");
    Path keyFile = directory.resolve("own.key");
    new CertifiedKey(certificate, pair.getPrivate()).write(certificateFile, keyFile);

    assertConnects(admin(CLUSTER.addresses()).certificate(certificateFile, keyFile));

    var context =
        GrpcSslContexts.configure(
            SslContextBuilder.forServer(pair.getPrivate(), certificate), SslProvider.JDK);
    assertConnects(admin(serve(NettySslContextServerCredentials.create(context.build()))));
  }

  private X509Certificate certificate(String user, KeyPair pair) throws Exception {
    var loopback = new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
    var signer =
        new JcaContentSignerBuilder("SHA256withECDSA")
            .build(Pem.privateKey(CLUSTER.caFile().resolveSibling("ca.key")));
    var builder =
        new JcaX509v3CertificateBuilder(
                Pem.certificates(CLUSTER.caFile()).getFirst(),
                BigInteger.ONE,
                Date.from(Instant.now().minusSeconds(60)),
                Date.from(tomorrow),
                new X500Name("CN=" + user),
                pair.getPublic())
            .addExtension(Extension.subjectAlternativeName, false, loopback);
    return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
  }

  @Test
  void anUnusableKeyIsRejectedWithItsCause() throws IOException {
    Path certificate = CLUSTER.certificateFile("admin");
    String key = Files.readString(CLUSTER.keyFile("admin"));
    Map<Path, String> causes =
        Map.of(
            directory.resolve("missing"),
            "does not exist",
            certificate,
            "contains no PEM private key",
            CLUSTER.keyFile("bob"),
            "is not the key of the certificate CN=admin",
            write(key.substring(0, 80).getBytes(UTF_8)),
            "is truncated",
            write(key.replace("PRIVATE", "ENCRYPTED PRIVATE").getBytes(UTF_8)),
            "encrypted key");

    causes.forEach((file, cause) ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> ClientConfig.builder().certificate(certificate, file))
            .withMessageStartingWith(file.toString())
            .withMessageContaining(cause));
  }

  private static String traditional(Object value) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(value);
    }
    return text.toString();
  }

  private Path write(byte[] content) throws IOException {
    return Files.write(Files.createTempFile(directory, "", ".pem"), content);
  }
}
