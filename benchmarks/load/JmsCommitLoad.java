import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * The client of {@code benchmarks/harness/jms-commits}: {@code run PORT SESSIONS MESSAGES WARM_UP_S
 * SECONDS}. Each session moves its messages back and forth between two queues, with this many in a
 * commit.
 */
public final class JmsCommitLoad {
  private static final long WAIT_MILLIS_MAX = 60_000;

  /** Keeps the next messages in the prefetch during a commit. */
  private static final int BACKLOG_COMMITS = 4;

  private JmsCommitLoad() {}

  public static void main(String[] args) throws InterruptedException {
    var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + args[1]);
    int messages = Integer.parseInt(args[3]);
    Window window = new Window(Integer.parseInt(args[4]), Integer.parseInt(args[5]));
    List<Thread> sessions = new ArrayList<>();
    for (int i = 0; i < Integer.parseInt(args[2]); i++) {
      String name = "load-" + System.currentTimeMillis() + "-" + i;
      sessions.add(Window.start(() -> move(factory, name, messages, window)));
    }
    for (Thread session : sessions) {
      session.join();
    }
    window.finish();
  }

  private static void move(JmsConnectionFactory factory, String name, int messages, Window window)
      throws InterruptedException {
    try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
      List<Queue> queues =
          List.of(context.createQueue(name + "a"), context.createQueue(name + "b"));
      List<JMSConsumer> consumers = queues.stream().map(context::createConsumer).toList();
      for (int i = 0; i < 2 * BACKLOG_COMMITS * messages; i++) {
        context.createProducer().send(queues.get(i % 2), new byte[1 << 10]);
      }
      context.commit();
      for (int from = 0; window.maySend(1); from = 1 - from) {
        for (int i = 0; i < messages; i++) {
          Message message = Objects.requireNonNull(consumers.get(from).receive(WAIT_MILLIS_MAX));
          context.createProducer().send(queues.get(1 - from), message);
        }
        context.commit();
        window.consumed(1);
      }
    }
  }
}
