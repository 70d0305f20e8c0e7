package dev.funes.raft.entries;

import dev.funes.raft.paths.PathEcho;
import dev.funes.security.tls.NodeTls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Deque;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of all replication streams: a listening port and a gRPC interceptor. The
 * interceptor must run before those that need to see the streams' messages. Thread-safe.
 */
public final class EntryListener implements ServerInterceptor, Closeable {

  private static final Logger LOG = LoggerFactory.getLogger(EntryListener.class);

  /**
   * Above this many connections without a ticket, the oldest is closed. A real leader sends its
   * ticket immediately.
   */
  static final int UNIDENTIFIED_MAX = 128;

  private final ServerSocketChannel listener;
  private final @Nullable EntryTls tls;
  private final Deque<SocketChannel> unidentified = new ConcurrentLinkedDeque<>();
  private final PathEcho echo;
  private final int port;
  private final int messageBytesMax;
  private final Map<UUID, FollowerCall> callsByTicket = new ConcurrentHashMap<>();

  private EntryListener(
      ServerSocketChannel listener,
      int port,
      int messageBytesMax,
      @Nullable EntryTls tls,
      PathEcho echo) {
    this.tls = tls;
    this.echo = echo;
    this.listener = listener;
    this.port = port;
    this.messageBytesMax = messageBytesMax;
  }

  /**
   * Starts listening. The host must be that of the Raft port.
   *
   * @param port 0 picks a free port, which leaders learn in the handshake
   * @param messageBytesMax a larger message closes its stream
   * @param tls null if security is off
   * @param echo serves the connections that are probes
   * @throws IOException if the port cannot be bound
   */
  public static EntryListener start(
      String host, int port, int messageBytesMax, @Nullable NodeTls tls, PathEcho echo)
      throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    boolean bound = false;
    try {
      channel.bind(new InetSocketAddress(host, port));
      bound = true;
    } finally {
      if (!bound) {
        channel.close();
      }
    }
    int localPort = ((InetSocketAddress) channel.getLocalAddress()).getPort();
    EntryListener entries =
        new EntryListener(
            channel, localPort, messageBytesMax, tls == null ? null : new EntryTls(tls), echo);
    Thread.ofPlatform().daemon().name("funes-entries-accept").start(entries::accept);
    return entries;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!call.getMethodDescriptor()
        .getFullMethodName()
        .equals(RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName())) {
      return next.startCall(call, headers);
    }
    String version = headers.get(EntryStreamHandshake.VERSION_KEY);
    if (!Integer.toString(EntryStreamHandshake.VERSION).equals(version)) {
      call.close(
          Status.FAILED_PRECONDITION.withDescription(
              "this node supports replication stream version %d, but the peer uses version %s"
                  .formatted(EntryStreamHandshake.VERSION, version)),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    @SuppressWarnings("unchecked") // The method name was checked above.
    ServerCall.Listener<Q> followerCall =
        (ServerCall.Listener<Q>)
            startFollowerCall(
                (ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto>) call,
                headers,
                (ServerCallHandler<AppendEntriesRequestProto, AppendEntriesReplyProto>) next);
    return followerCall;
  }

  private ServerCall.Listener<AppendEntriesRequestProto> startFollowerCall(
      ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call,
      Metadata headers,
      ServerCallHandler<AppendEntriesRequestProto, AppendEntriesReplyProto> next) {
    EntryStreamHandshake handshake = new EntryStreamHandshake(port, UUID.randomUUID());
    FollowerCall followerCall =
        new FollowerCall(call, () -> callsByTicket.remove(handshake.ticket()));
    callsByTicket.put(handshake.ticket(), followerCall);
    ServerCall.Listener<AppendEntriesRequestProto> listener = followerCall.start(next, headers);
    call.sendHeaders(handshake.headers());
    return listener;
  }

  private void accept() {
    while (true) {
      try {
        SocketChannel channel = listener.accept();
        unidentified.add(channel);
        SocketChannel oldest = unidentified.size() > UNIDENTIFIED_MAX ? unidentified.poll() : null;
        if (oldest != null) {
          close(oldest);
        }
        Thread.ofPlatform().daemon().name("funes-entries-hello").start(() -> welcome(channel));
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        LOG.warn("cannot accept a replication connection", e);
        pause();
      }
    }
  }

  /** Backs off after a failed accept, which usually means that file descriptors have run out. */
  private static void pause() {
    try {
      Thread.sleep(100);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void welcome(SocketChannel channel) {
    boolean welcome = false;
    try {
      int first = EntryStreamHandshake.firstByte(channel);
      if (first < 0) {
        return; // A check of the port.
      }
      if ((byte) first == PathEcho.FIRST_BYTE) {
        serveProbe(channel);
        return;
      }
      EntryStreamHandshake.Hello hello = EntryStreamHandshake.accept(channel, first, tls);
      FollowerCall followerCall = callsByTicket.remove(hello.ticket());
      if (followerCall == null) {
        LOG.info("{} presented an unknown or expired replication ticket", channel);
        return;
      }
      MessageConnection connection = new MessageConnection(hello.socket(), messageBytesMax);
      Thread.ofPlatform()
          .daemon()
          .name("funes-entries-in-" + channel.socket().getPort())
          .start(() -> followerCall.run(connection));
      welcome = true;
    } catch (IOException e) {
      LOG.warn("{} is not a valid replication connection: {}", channel, e.toString());
    } finally {
      unidentified.remove(channel);
      if (!welcome) {
        close(channel);
      }
    }
  }

  private void serveProbe(SocketChannel channel) {
    try {
      echo.serve(channel.socket());
    } catch (IOException e) {
      LOG.debug("the probe on {} ended early", channel, e); // The prober reports it.
    }
  }

  private static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("failed to close {}", channel, e);
    }
  }

  public int port() {
    return port;
  }

  /** Stops listening. Each open stream closes when its gRPC call does. */
  @Override
  public void close() throws IOException {
    listener.close();
  }
}
