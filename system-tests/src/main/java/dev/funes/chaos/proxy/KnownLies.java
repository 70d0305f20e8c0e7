package dev.funes.chaos.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.funes.proto.v1.Appended;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.ListOffsetsRequest;
import dev.funes.proto.v1.ListOffsetsResponse;
import dev.funes.proto.v1.ListedOffset;
import dev.funes.proto.v1.MemberCommitted;
import dev.funes.proto.v1.MemberRequest;
import dev.funes.proto.v1.MemberResponse;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Protocol violations that the checks must detect. Most affect a random percentage of messages. */
public final class KnownLies {
  private KnownLies() {}

  /** A violation that is injected at random. */
  private abstract static class Sometimes extends ProxyBehavior {
    private final SplittableRandom random;
    private final int percent;
    private final AtomicLong count = new AtomicLong();

    Sometimes(long seed, int percent) {
      this.random = new SplittableRandom(seed);
      this.percent = percent;
    }

    final boolean isTime() {
      boolean now;
      synchronized (random) {
        now = random.nextInt(100) < percent;
      }
      if (now) {
        count.incrementAndGet();
      }
      return now;
    }

    @Override
    public final long count() {
      return count.get();
    }
  }

  /** Acknowledges records without forwarding them. */
  public static ProxyBehavior acknowledgesWithoutForwarding(long seed, int percent) {
    return new Sometimes(seed, percent) {
      private final Map<String, Long> ends = new ConcurrentHashMap<>();

      @Override
      public void request(Wire wire, Message request) {
        if (request instanceof ProduceRequest produce) {
          Long end = ends.get(produce.getTopic() + produce.getPartition());
          if (end != null && isTime()) {
            wire.toClient(
                ProduceResponse.newBuilder()
                    .setCorrelationId(produce.getCorrelationId())
                    .setAppended(Appended.newBuilder().setBaseOffset(end))
                    .build());
            return;
          }
          ends.merge(produce.getTopic() + produce.getPartition(), 1L, Long::sum);
        }
        wire.toNode(request);
      }
    };
  }

  /** Strips producer ids and sequences, and forwards some batches twice. */
  public static ProxyBehavior doublesWithoutDeduplication(long seed, int percent) {
    return new Sometimes(seed, percent) {
      @Override
      public void request(Wire wire, Message request) {
        if (request instanceof ProduceRequest produce && produce.hasBatch()) {
          ProduceRequest plain = SequenceStripper.of(produce);
          wire.toNode(plain);
          if (isTime()) {
            wire.toNodeApart(plain);
          }
        } else {
          wire.toNode(request);
        }
      }
    };
  }

  /** Responds with stale end offsets. */
  public static ProxyBehavior repeatsOldEnds(long seed, int percent) {
    return new Sometimes(seed, percent) {
      private final Map<Message, Message> old = new ConcurrentHashMap<>();
      private final Map<Wire, Message> asked = new ConcurrentHashMap<>();

      @Override
      public void request(Wire wire, Message request) {
        if (request instanceof ListOffsetsRequest) {
          asked.put(wire, request);
        }
        wire.toNode(request);
      }

      @Override
      public void response(Wire wire, Message response) {
        Message request = asked.remove(wire);
        if (request != null) {
          Message first = old.putIfAbsent(request, response);
          if (first != null && isTime()) {
            wire.toClient(first);
            return;
          }
        }
        wire.toClient(response);
      }
    };
  }

  /** Reports end offsets that are one too high. */
  public static ProxyBehavior endsTooFar(long seed, int percent) {
    return new Sometimes(seed, percent) {
      @Override
      public void response(Wire wire, Message response) {
        if (!(response instanceof ListOffsetsResponse offsets) || !isTime()) {
          wire.toClient(response);
          return;
        }
        ListOffsetsResponse.Builder further = offsets.toBuilder().clearOffsets();
        for (ListedOffset each : offsets.getOffsetsList()) {
          further.addOffsets(
              each.hasOffset() ? each.toBuilder().setOffset(each.getOffset() + 1).build() : each);
        }
        wire.toClient(further.build());
      }
    };
  }

  /** Drops the first batch of a fetch response. */
  public static ProxyBehavior cutsFetches(long seed, int percent) {
    return new Sometimes(seed, percent) {
      @Override
      public void response(Wire wire, Message response) {
        if (response instanceof FetchResponse fetch && fetch.hasBatches()) {
          List<RecordBatch> batches = RecordBatch.split(fetch.getBatches().asReadOnlyByteBuffer());
          if (isTime()) {
            if (batches.size() > 1) { // otherwise the entire response is dropped
              ByteBuffer rest = fetch.getBatches().asReadOnlyByteBuffer();
              rest.position(batches.getFirst().sizeBytes());
              wire.toClient(fetch.toBuilder().setBatches(ByteString.copyFrom(rest)).build());
            }
            return;
          }
        }
        wire.toClient(response);
      }
    };
  }

  /** Flips a bit in a fetch response. */
  public static ProxyBehavior changesBits(long seed, int percent) {
    return new Sometimes(seed, percent) {
      @Override
      public void response(Wire wire, Message response) {
        if (response instanceof FetchResponse fetch && fetch.hasBatches() && isTime()) {
          byte[] bytes = fetch.getBatches().toByteArray();
          bytes[bytes.length - 3] ^= 1;
          wire.toClient(fetch.toBuilder().setBatches(ByteString.copyFrom(bytes)).build());
        } else {
          wire.toClient(response);
        }
      }
    };
  }

  /**
   * Acknowledges commits without forwarding them. It drops all after the first {@code honest},
   * because a later forwarded commit would hide the loss.
   */
  public static ProxyBehavior losesCommitsAfter(int honest) {
    return new ProxyBehavior() {
      private final AtomicLong commits = new AtomicLong();

      @Override
      public void request(Wire wire, Message request) {
        if (request instanceof MemberRequest member
            && member.hasCommit()
            && commits.incrementAndGet() > honest) {
          wire.toClient(
              MemberResponse.newBuilder()
                  .setCommitted(
                      MemberCommitted.newBuilder()
                          .setCorrelationId(member.getCommit().getCorrelationId()))
                  .build());
        } else {
          wire.toNode(request);
        }
      }

      @Override
      public long count() {
        return Math.max(0, commits.get() - honest);
      }
    };
  }
}
