package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.ExpectedAppend;
import dev.funes.replication.command.Command.RowsAfterAppends;
import dev.funes.replication.command.CommandCodec;
import dev.funes.replication.propose.CommandQueue.Pending;
import dev.funes.state.KeyedState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers the appends of a Raft group's next entry to their {@link EntryParticipant}s. Thread-safe.
 */
public final class EntryParticipants {
  private static final Logger LOG = LoggerFactory.getLogger(EntryParticipants.class);

  /**
   * An entry of this size takes no further rows. It is bulk load, which gains nothing from them.
   */
  public static final int ENTRY_BYTES_MAX = 128 << 10;

  /** No further participant is asked after this time, because the appends wait meanwhile. */
  private static final long JOIN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

  private final Function<PartitionId, @Nullable PartitionLog> logs;
  private final Supplier<KeyedState> keyed;
  private final Map<PartitionId, List<EntryParticipant>> byPartition = new ConcurrentHashMap<>();

  private record Offer(Map<PartitionId, ByteBuffer> batches, List<ExpectedAppend> appends) {}

  public EntryParticipants(
      Function<PartitionId, @Nullable PartitionLog> logs, Supplier<KeyedState> keyed) {
    this.logs = logs;
    this.keyed = keyed;
  }

  public void add(PartitionId partition, EntryParticipant participant) {
    byPartition.merge(
        partition, List.of(participant), (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
  }

  public void remove(PartitionId partition, EntryParticipant participant) {
    byPartition.computeIfPresent(
        partition,
        (_, all) -> {
          List<EntryParticipant> rest =
              all.stream().filter(each -> !each.equals(participant)).toList();
          return rest.isEmpty() ? null : rest;
        });
  }

  boolean isAwaited(PartitionId partition) {
    for (EntryParticipant participant : of(partition)) {
      if (participant.awaitsRecords()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the commands to add at the end of an entry. No other entry may be in flight. */
  List<Pending> join(List<Pending> entry, LongSupplier nanos) {
    long bytes = Pending.sizeBytes(entry);
    if (byPartition.isEmpty() || bytes >= ENTRY_BYTES_MAX) {
      return List.of();
    }
    long startNanos = nanos.getAsLong();
    List<Pending> added = new ArrayList<>();
    for (var offer : offers(entry).entrySet()) {
      EntryParticipant.Contribution joined = offer.getKey().join(offer.getValue().batches());
      if (joined != null) {
        Command command = new RowsAfterAppends(offer.getValue().appends(), joined.rows());
        added.add(
            new Pending(command, CommandCodec.sizeBytes(command), startNanos, joined.outcome()));
        bytes += added.getLast().sizeBytes();
      }
      if (bytes >= ENTRY_BYTES_MAX || nanos.getAsLong() - startNanos > JOIN_NANOS_MAX) {
        break;
      }
    }
    return List.copyOf(added);
  }

  private Map<EntryParticipant, Offer> offers(List<Pending> entry) {
    Map<EntryParticipant, Offer> offers = new LinkedHashMap<>();
    for (var commands : commandsByPartition(entry).entrySet()) {
      PartitionId id = commands.getKey();
      AppendForecast forecast = isAwaited(id) ? forecast(id, commands.getValue()) : null;
      if (forecast != null) {
        for (EntryParticipant participant : of(id)) {
          Offer offer =
              offers.computeIfAbsent(
                  participant, _ -> new Offer(new HashMap<>(), new ArrayList<>()));
          offer.batches().put(id, forecast.batches().duplicate());
          offer.appends().addAll(forecast.appends());
        }
      }
    }
    return offers;
  }

  private static Map<PartitionId, Map<Integer, Command>> commandsByPartition(List<Pending> entry) {
    Map<PartitionId, Map<Integer, Command>> commands = new LinkedHashMap<>();
    for (int i = 0; i < entry.size(); i++) {
      Command command = entry.get(i).command();
      List<PartitionId> partitions =
          switch (command) {
            case Command.OfPartition one -> List.of(one.partition());
            case AppendShared(_, var targets) ->
                targets.stream().map(AppendShared.Target::partition).toList();
            default -> List.of();
          };
      for (PartitionId id : partitions) {
        commands.computeIfAbsent(id, _ -> new LinkedHashMap<>()).put(i, command);
      }
    }
    return commands;
  }

  private @Nullable AppendForecast forecast(PartitionId id, Map<Integer, Command> commands) {
    try {
      PartitionLog log = logs.apply(id);
      return log == null ? null : AppendForecast.of(id, log, keyed.get(), commands);
    } catch (RuntimeException e) {
      // The replica is closing, or apply will meet the same problem and report it.
      LOG.debug("cannot predict the appends to {}", id, e);
      return null;
    }
  }

  private List<EntryParticipant> of(PartitionId partition) {
    return byPartition.getOrDefault(partition, List.of());
  }
}
