package dev.funes.server.grpc.service;

import dev.funes.broker.Broker;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.PeerClient;
import dev.funes.broker.PendingPorts;
import dev.funes.identity.LocalIdentity;
import dev.funes.proto.RotatingChannel;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.raft.paths.PathEcho;
import dev.funes.replication.node.Replica;
import dev.funes.security.proxy.TrustedProxies;
import dev.funes.server.grpc.ApiAddresses;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.grpc.peer.ClockRounds;
import dev.funes.server.grpc.peer.ClockService;
import dev.funes.server.grpc.peer.DiskService;
import dev.funes.server.grpc.peer.GrpcPeerClient;
import dev.funes.server.grpc.peer.IdentityService;
import dev.funes.server.grpc.peer.NodeReportService;
import dev.funes.server.grpc.peer.RaftGroupService;
import dev.funes.server.grpc.peer.ScrubService;
import dev.funes.server.grpc.tls.TransportSockets;
import dev.funes.server.grpc.transport.CallGate;
import dev.funes.server.grpc.transport.ClientConnection;
import dev.funes.server.grpc.transport.IdentityGate;
import dev.funes.server.grpc.transport.IncompleteRequests;
import dev.funes.server.grpc.transport.PeerChannels;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.server.grpc.transport.RecordMessages;
import dev.funes.server.grpc.transport.RequestParsing;
import dev.funes.server.grpc.transport.RequestSizes;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the native gRPC API, and the calls between nodes, on the node's client port. */
public final class GrpcListener implements Listener {
  /** Has room for the groups of the largest token, each with its prefix, in Base64. */
  private static final int METADATA_BYTES_MAX = 32 << 10;

  /**
   * The unread bytes that a connection may hold in direct memory. gRPC raises the window, up to 8
   * MiB, for connections that fill it.
   */
  private static final int FLOW_CONTROL_BYTES = 512 << 10;

  private static final int CLOSE_MILLIS_MAX = 2_000;

  @Override
  public String name() {
    return "grpc";
  }

  @Override
  public Optional<Running> start(ListenerContext context) throws IOException {
    Broker broker = context.broker();
    Replica replica = context.component(Replica.class);
    ApiAddresses addresses = context.component(ApiAddresses.class);
    NodeSecurity security = broker.nodeSecurity().orElse(null);
    PeerDialer dialer = context.component(PeerDialer.class);
    LocalIdentity identity = context.component(LocalIdentity.class);
    Supplier<PeerChannels> newPeers =
        () -> new PeerChannels(replica::placement, dialer, replica.unreachable());
    PeerClient peers = new GrpcPeerClient(newPeers.get());
    ExecutorService blocking =
        Executors.newCachedThreadPool(
            Thread.ofPlatform().name("funes-checkpoint-sender-", 0).daemon().factory());
    UnaryResponder unary = new UnaryResponder(context.executor());
    RequestParsing parsing = new RequestParsing();
    HealthReporter health = new HealthReporter(broker);
    AdvertisedAddresses advertised =
        new AdvertisedAddresses(replica, peers, addresses.advertised());
    ClockService clocks =
        new ClockService(
            context.component(ClockRounds.class),
            replica.placement().clusterId(),
            replica.self(),
            unary);
    NettyServerBuilder builder =
        transport(
                addresses.bindHosts(),
                replica.endpoint().clientPort(),
                context.component(ApiLimits.class),
                security,
                new TrustedProxies(addresses.proxies()),
                replica.monitor().pathEcho())
            .executor(context.executor())
            .callExecutor(produceOnEventLoop())
            .addTransportFilter(ClientConnection.filter(broker, newPeers))
            .intercept(new IdentityGate(identity))
            .intercept(new CallGate(broker, context.executor()))
            .addService(parsing.checking(health.service()))
            .addService(parsing.checking(new LoginService(security)))
            .addService(ReflectionService.create())
            .addService(parsing.checking(IdentityService.of(identity)))
            .addService(parsing.checking(clocks))
            .addService(new DiskService(replica, unary))
            .addService(new NodeReportService(broker.topology(), unary))
            .addService(advertised);
    AddressRewriter rewriter = new AddressRewriter(advertised);
    for (BindableService service :
        List.of(
            new LogService(broker, new RecordMessages(broker.limits(), context.clock()), unary),
            new DeduplicationService(broker.deduplication(), unary),
            new DeduplicationPeerService(broker.deduplication(), unary),
            new SharedAppendPeerService(broker.log(), unary),
            new MirrorService(broker, unary),
            new TopicService(broker, unary),
            new SecurityService(broker.security(), unary),
            new RoleService(broker.roles(), unary),
            new OffsetService(broker.offsets(), unary),
            new GroupService(broker.groups(), unary, context.executor()),
            new TransactionService(broker.transactions(), unary),
            new TransactionPeerService(broker.transactionPeers(), unary),
            new RowPeerService(broker.rowPeers(), broker.holders(), unary),
            new CatalogPeerService(broker.catalogPeers(), unary),
            new TraceService(broker.traces(), unary),
            new RemovalService(broker.removals(), unary),
            new QueueRestoreService(broker.queueRestores(), unary),
            new ImpactService(broker.impact(), unary),
            new QueueService(context, unary),
            new QueuePeerService(broker.queuePeers(), unary),
            new ExchangeService(context, unary),
            new PolicyService(broker.policies(), unary),
            new DefinitionsService(context, unary),
            new SessionService(broker.sessions(), unary),
            new SchemaService(broker.schemas(), unary),
            new ClusterService(broker.cluster(), unary),
            new ConnectionService(broker.connections(), unary),
            new BackupService(broker.backups(), unary),
            new BackupPeerService(broker.backupPeers(), unary),
            new ActivityService(broker.activity(), unary),
            new DiagnosticsService(broker.diagnostics(), unary),
            new ScrubService(replica, broker.cluster(), unary),
            new RaftGroupService(replica, peers, unary, blocking))) {
      builder.addService(parsing.checking(() -> ServerInterceptors.intercept(service, rewriter)));
    }
    if (security != null && !security.tls().mode().acceptsPlaintext()) {
      builder.intercept(SecurePort.rejectPlaintext());
    }
    Server server = builder.build();
    context.component(PendingPorts.class).add(server::start);
    health.start(context.timer());
    advertised.start(context.timer());
    return Optional.of(
        new Running() {
          @Override
          public void announceShutdown() {
            health.stop();
          }

          @Override
          public void close() {
            stop(server);
            peers.close();
            blocking.shutdownNow();
          }
        });
  }

  static NettyServerBuilder transport(
      List<String> hosts,
      int port,
      ApiLimits limits,
      @Nullable NodeSecurity security,
      TrustedProxies proxies,
      @Nullable PathEcho echo) {
    InetSocketAddress first = new InetSocketAddress(hosts.getFirst(), port);
    NettyServerBuilder builder =
        security == null
            ? NettyServerBuilder.forAddress(first, TransportSockets.plaintext(proxies, echo))
            : SecurePort.builder(first, security.tls(), limits, proxies, echo);
    hosts.stream()
        .skip(1)
        .forEach(host -> builder.addListenAddress(new InetSocketAddress(host, port)));
    return builder
        .maxConcurrentCallsPerConnection(limits.connectionStreamsMax())
        .maxInboundMessageSize(RequestSizes.BYTES_MAX)
        .addStreamTracerFactory(new RequestSizes(limits.batchBytesMax()))
        .addStreamTracerFactory(new IncompleteRequests())
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .initialFlowControlWindow(FLOW_CONTROL_BYTES)
        .maxRstFramesPerWindow(RotatingChannel.RESETS_MAX, RotatingChannel.RESET_WINDOW_SECONDS)
        .keepAliveTime(30, TimeUnit.SECONDS)
        .keepAliveTimeout(10, TimeUnit.SECONDS)
        .permitKeepAliveTime(5, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true);
  }

  /** {@link ProduceCall} never blocks, so it needs no thread of its own. */
  private static ServerCallExecutorSupplier produceOnEventLoop() {
    String produce = LogServiceGrpc.getProduceMethod().getFullMethodName();
    Executor direct = Runnable::run;
    return new ServerCallExecutorSupplier() {
      @Override
      public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return method.equals(produce) ? direct : null;
      }
    };
  }

  static void stop(Server server) {
    server.shutdown();
    try {
      if (!server.awaitTermination(CLOSE_MILLIS_MAX / 10, TimeUnit.MILLISECONDS)) {
        server.shutdownNow(); // A fetch that follows a log never ends by itself.
        server.awaitTermination(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
