package dev.funes.amqp.v1.jms;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.LinkTarget;
import dev.funes.amqp.v1.link.OpenTransaction;
import dev.funes.amqp.v1.link.OpenTransactions;
import dev.funes.amqp.v1.message.MessageSections;
import dev.funes.concurrent.Futures;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/** The link over which a client begins and ends transactions. Its end rolls back the open ones. */
public final class TransactionCoordinator implements LinkTarget {
  private static final List<Symbol> CAPABILITIES =
      Stream.of("amqp:local-transactions", "amqp:multi-txns-per-ssn", "amqp:multi-ssns-per-txn")
          .map(Symbol::valueOf)
          .toList();

  private final ConnectionContext connection;
  private final Set<Binary> declared = new HashSet<>();
  private CompletableFuture<?> discharging = ConnectionContext.DONE;

  /** Sets the link's target, which offers only local transactions. */
  public TransactionCoordinator(ConnectionContext connection, Receiver link) {
    this.connection = connection;
    link.setTarget(new Coordinator().setCapabilities(CAPABILITIES.toArray(Symbol[]::new)));
  }

  @Override
  public CompletableFuture<DeliveryState> accept(byte[] payload, @Nullable DeliveryState sent) {
    return switch (MessageSections.decode(payload).bodyValue()) {
      case Declare declare -> completedFuture(declare(declare));
      case Discharge discharge -> discharge(discharge);
      case null, default ->
          throw Amqp10Exception.invalid("a coordinator takes only declare and discharge");
    };
  }

  /** Later messages of the session must not overtake those of a commit. */
  @Override
  public CompletableFuture<?> ready() {
    return discharging;
  }

  @Override
  public CompletableFuture<?> close() {
    return Futures.allEnded(
        declared.stream().map(id -> connection.transactions().remove(id).rollBack()).toList());
  }

  private DeliveryState declare(Declare request) {
    if (request.getGlobalId() != null) {
      throw Amqp10Exception.unsupported("distributed transactions (XA)");
    }
    Binary id = connection.transactions().add(new OpenTransaction(connection));
    declared.add(id);
    return new Declared().setTxnId(id);
  }

  private CompletableFuture<DeliveryState> discharge(Discharge request) {
    if (!declared.remove(request.getTxnId())) {
      throw OpenTransactions.unknown();
    }
    OpenTransaction transaction = connection.transactions().remove(request.getTxnId());
    CompletableFuture<Void> ended =
        request.getFail() ? transaction.rollBack() : transaction.commit();
    discharging = Futures.ended(ended);
    return ended.thenApply(_ -> Accepted.getInstance());
  }
}
