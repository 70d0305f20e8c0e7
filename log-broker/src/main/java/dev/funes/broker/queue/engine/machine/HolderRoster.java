package dev.funes.broker.queue.engine.machine;

import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The holders of one node, on the leader of one Raft group. One call renews them all without a step
 * of their queues (ADR 121). Thread-safe.
 */
public final class HolderRoster {
  private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

  // Guarded by this.
  private final Map<Long, Member> members = new HashMap<>();
  private final Set<Long> lapsed = new HashSet<>();
  private long version;
  private long renewedMillis;
  private boolean expired;

  /** One registration of a holder. It counts as lapsed until a queue accepts it. */
  public final class Member {
    private final long number;
    private volatile long aliveMillis = Long.MAX_VALUE;
    private volatile Runnable onEnd = () -> {};

    private Member(long number) {
      this.number = number;
    }

    /** When the holder was last renewed; {@code Long.MAX_VALUE} while the roster renews it. */
    long aliveMillis() {
      return aliveMillis;
    }

    /** The action runs when the roster stops renewing the holder, and must not block. */
    void accept(Runnable action) {
      synchronized (HolderRoster.this) {
        onEnd = action;
        if (aliveMillis == Long.MAX_VALUE) {
          lapsed.remove(number);
        }
      }
    }

    /** Asks the holder's node to register it again. */
    void lapse() {
      synchronized (HolderRoster.this) {
        if (members.remove(number, this)) {
          aliveMillis = renewedMillis;
          lapsed.add(number);
        }
      }
    }
  }

  public HolderRoster(long elapsedMillis) {
    this.renewedMillis = elapsedMillis;
  }

  public long id() {
    return id;
  }

  /** Serves a request without holders. The response names no roster if this one has expired. */
  public RenewHoldersResponse renew(RenewHoldersRequest request, long elapsedMillis) {
    List<Member> ended;
    RenewHoldersResponse.Builder response = RenewHoldersResponse.newBuilder();
    synchronized (this) {
      ended = remove(request.getRemovedMembersList());
      version = Math.max(version, request.getRosterVersion());
      renewedMillis = elapsedMillis;
      response.setRoster(expired ? 0 : id).addAllLapsedMembers(lapsed);
    }
    ended.forEach(member -> member.onEnd.run());
    return response.build();
  }

  /** Adds the holders of a request, and returns them by number. An outdated request adds none. */
  public Map<Long, Member> add(RenewHoldersRequest request) {
    List<Long> numbers = request.getHoldersList().stream().map(HolderRenewal::getMember).toList();
    Map<Long, Member> added = new HashMap<>();
    List<Member> replaced;
    synchronized (this) {
      if (expired || request.getRosterVersion() < version) {
        return Map.of();
      }
      replaced = remove(numbers);
      numbers.forEach(number -> added.put(number, new Member(number)));
      members.putAll(added);
      lapsed.addAll(numbers);
    }
    replaced.forEach(member -> member.onEnd.run());
    return Collections.unmodifiableMap(added);
  }

  /** Ends the roster and returns true if its node has stopped renewing it. */
  public boolean expire(long elapsedMillis) {
    List<Member> ended;
    synchronized (this) {
      if (elapsedMillis - renewedMillis < LeaseHolders.TIMEOUT_MILLIS) {
        return false;
      }
      expired = true;
      ended = remove(List.copyOf(members.keySet()));
    }
    ended.forEach(member -> member.onEnd.run());
    return true;
  }

  private List<Member> remove(List<Long> numbers) {
    List<Member> removed = new ArrayList<>();
    for (Long number : numbers) {
      lapsed.remove(number);
      Member member = members.remove(number);
      if (member != null) {
        member.aliveMillis = renewedMillis;
        removed.add(member);
      }
    }
    return removed;
  }
}
