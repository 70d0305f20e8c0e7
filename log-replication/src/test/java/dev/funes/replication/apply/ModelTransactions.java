package dev.funes.replication.apply;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.transaction.TransactionEnd;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Producers and a coordinator whose commands cross a network that reorders, repeats and delays
 * them. From the outcomes alone, it knows what readers of committed records may see.
 */
final class ModelTransactions {
  private static final int PRODUCERS = 4;

  /** This producer follows Kafka's older protocol, in which the epoch stays the same. */
  private static final int KEEPS_EPOCH = 0;

  static final class Transaction {
    private final int producer;
    private final int number;
    private final Set<PartitionId> unclosed = new LinkedHashSet<>();
    private final Map<PartitionId, Integer> sent = new HashMap<>();
    private boolean decided;
    private boolean commit;

    Transaction(int producer, int number) {
      this.producer = producer;
      this.number = number;
    }

    int epoch() {
      return producer == KEEPS_EPOCH ? 0 : number;
    }
  }

  /** A command, with its transaction and the value of its record if it has them. */
  record Message(Command command, @Nullable Transaction transaction, String value) {}

  private record Source(int producer, int epoch, PartitionId partition) {}

  private final Random random;
  private final List<PartitionId> partitions;
  private final Transaction[] current = new Transaction[PRODUCERS];
  private final List<Message> network = new ArrayList<>();
  private final List<Message> delayed = new ArrayList<>();
  private final Map<Source, Integer> appendedBatches = new HashMap<>();
  private final Map<PartitionId, NavigableMap<Long, Message>> logs = new HashMap<>();
  private int values;

  ModelTransactions(Random random, List<PartitionId> partitions) {
    this.random = random;
    this.partitions = partitions;
    partitions.forEach(id -> logs.put(id, new TreeMap<>()));
    for (int producer = 0; producer < PRODUCERS; producer++) {
      current[producer] = new Transaction(producer, 1);
    }
  }

  /** Returns the next command that reaches the leader. */
  Message next() {
    if (!delayed.isEmpty() && random.nextInt(8) == 0) {
      return delayed.remove(random.nextInt(delayed.size()));
    }
    while (network.size() < 3) {
      act();
    }
    Message message = network.remove(random.nextInt(4) == 0 ? random.nextInt(network.size()) : 0);
    if (random.nextInt(6) == 0 && mayBeDelayed(message)) {
      delayed.add(message);
      return random.nextBoolean() ? message : next();
    }
    return message;
  }

  /** Decides every transaction, and returns all commands that have not arrived yet. */
  List<Message> finish() {
    for (Transaction transaction : current) {
      decide(transaction);
    }
    network.addAll(delayed);
    return network;
  }

  void applied(Message message, Applied outcome) {
    Transaction transaction = message.transaction();
    if (message.command() instanceof CloseSlot close) {
      assertThat(outcome).isEqualTo(new Done());
      requireNonNull(transaction).unclosed.remove(close.partition());
    } else if (message.command() instanceof Append append
        && outcome instanceof Appended(long offset, boolean duplicate)) {
      if (duplicate) {
        assertThat(log(append.partition())).containsEntry(offset, message);
        return;
      }
      assertThat(log(append.partition()).put(offset, message)).isNull();
      if (transaction != null) {
        assertThat(transaction.unclosed)
            .as("a batch after its marker")
            .contains(append.partition());
        appendedBatches.merge(source(transaction, append.partition()), 1, Integer::sum);
      }
    }
  }

  long stableOffset(PartitionId id, long startOffset, long endOffset) {
    for (Map.Entry<Long, Message> each : log(id).entrySet()) {
      Transaction transaction = each.getValue().transaction();
      if (transaction != null && transaction.unclosed.contains(id)) {
        return Math.max(startOffset, each.getKey());
      }
    }
    return endOffset;
  }

  List<String> committed(PartitionId id, long from, long to) {
    return log(id).subMap(from, to).values().stream()
        .filter(each -> each.transaction() == null || each.transaction().commit)
        .map(Message::value)
        .toList();
  }

  private void act() {
    PartitionId id = partitions.get(random.nextInt(partitions.size()));
    int producer = random.nextInt(PRODUCERS + 1);
    if (producer == PRODUCERS) {
      String value = value();
      network.add(new Message(SlotCommands.plain(id, value), null, value));
      return;
    }
    Transaction transaction = current[producer];
    if (transaction.decided && transaction.unclosed.isEmpty()) {
      current[producer] = new Transaction(producer, transaction.number + 1);
    } else if (transaction.decided || random.nextInt(5) == 0) {
      decide(transaction);
    } else {
      write(transaction, id);
    }
  }

  private void write(Transaction transaction, PartitionId id) {
    int producer = transaction.producer;
    if (transaction.unclosed.add(id)) {
      transaction.sent.put(id, appendedBatches.getOrDefault(source(transaction, id), 0));
      Command open = SlotCommands.open(id, producer, transaction.epoch(), transaction.number);
      network.add(new Message(open, transaction, ""));
    }
    int sequence = transaction.sent.merge(id, 1, Integer::sum) - 1;
    String value = value();
    Command batch = SlotCommands.write(id, producer, transaction.epoch(), sequence, value);
    network.add(new Message(batch, transaction, value));
  }

  /** Sends the decision to the partitions that have not confirmed it. */
  private void decide(Transaction transaction) {
    if (!transaction.decided) {
      transaction.decided = true;
      transaction.commit = random.nextBoolean();
    }
    network.removeIf(each -> transaction.equals(each.transaction()) && !mayBeDelayed(each));
    int epoch = transaction.producer == KEEPS_EPOCH ? 0 : transaction.epoch() + 1;
    TransactionEnd end =
        new TransactionEnd(
            transaction.producer, (short) epoch, transaction.number, transaction.commit);
    for (PartitionId id : transaction.unclosed) {
      network.add(new Message(new CloseSlot(id, end), transaction, ""));
    }
  }

  /** In the older protocol a delayed batch can join the next transaction, as in Kafka. */
  private static boolean mayBeDelayed(Message message) {
    Transaction transaction = message.transaction();
    return transaction == null
        || transaction.producer != KEEPS_EPOCH
        || !(message.command() instanceof Append);
  }

  private String value() {
    return ++values + "x".repeat(random.nextInt(6) == 0 ? random.nextInt(40_000) : 0);
  }

  private static Source source(Transaction transaction, PartitionId id) {
    return new Source(transaction.producer, transaction.epoch(), id);
  }

  private NavigableMap<Long, Message> log(PartitionId id) {
    return requireNonNull(logs.get(id));
  }
}
