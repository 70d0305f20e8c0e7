package dev.funes.raft.entries;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.InternalConfigurator;
import org.apache.ratis.thirdparty.io.grpc.InternalConfiguratorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/**
 * The leader's side of all replication streams. It also sets the deadline of vote requests. Ratis
 * does not expose its channels, so this interceptor is registered globally in Ratis' shaded copy of
 * gRPC, which nothing else in the process uses.
 */
public final class EntrySender implements ClientInterceptor {

  /**
   * The deadline of a vote request. A candidate takes no part in another node's election until it
   * has all responses, and a dead node never responds. Persisting a vote takes a few milliseconds.
   */
  private static final int VOTE_MILLIS_MAX = 1_000;

  /** An interceptor for the channels that the thread builds. It sees each response first. */
  public static final ScopedValue<ClientInterceptor> INNER = ScopedValue.newInstance();

  private EntrySender() {}

  /** Must be called before Ratis creates its first channel. */
  public static synchronized void install() {
    if (InternalConfiguratorRegistry.wasSetConfiguratorsCalled()) {
      return;
    }
    InternalConfiguratorRegistry.setConfigurators(
        List.of(
            new InternalConfigurator() {
              @Override
              public void configureChannelBuilder(ManagedChannelBuilder<?> builder) {
                builder.proxyDetector(_ -> null); // The JVM's proxy is for outside services.
                if (INNER.isBound()) {
                  builder.intercept(INNER.get());
                }
                builder.intercept(new EntrySender());
              }
            }));
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    if (is(method, RaftServerProtocolServiceGrpc.getRequestVoteMethod())) {
      return next.newCall(
          method, options.withDeadlineAfter(VOTE_MILLIS_MAX, TimeUnit.MILLISECONDS));
    }
    ClientCall<Q, A> call = next.newCall(method, options);
    if (!is(method, RaftServerProtocolServiceGrpc.getAppendEntriesMethod())) {
      return call;
    }
    @SuppressWarnings("unchecked") // The method name was checked above.
    ClientCall<Q, A> leaderCall =
        (ClientCall<Q, A>)
            new LeaderCall(
                (ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto>) call,
                EntryTls.CURRENT.get());
    return leaderCall;
  }

  private static boolean is(MethodDescriptor<?, ?> method, MethodDescriptor<?, ?> other) {
    return method.getFullMethodName().equals(other.getFullMethodName());
  }
}
