package dev.funes.client;

import java.util.concurrent.ThreadFactory;

/** Creates the client's background threads, none of which keeps the JVM alive. Thread-safe. */
final class ClientThreads {
  private static final int FIRST_JAVA_WITH_VIRTUAL_THREADS = 21;
  private static final ThreadFactory LIGHTWEIGHT = lightweightFactory();

  private ClientThreads() {}

  static ThreadFactory platform(String name) {
    return named(Thread::new, name);
  }

  /** Creates virtual threads if the JVM has them. */
  static ThreadFactory lightweight(String name) {
    return named(LIGHTWEIGHT, name);
  }

  private static ThreadFactory named(ThreadFactory factory, String name) {
    return task -> {
      Thread thread = factory.newThread(task);
      thread.setName(name);
      thread.setDaemon(true);
      return thread;
    };
  }

  private static ThreadFactory lightweightFactory() {
    if (Runtime.version().feature() < FIRST_JAVA_WITH_VIRTUAL_THREADS) {
      return Thread::new;
    }
    try {
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      return (ThreadFactory)
          Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot create virtual threads", e);
    }
  }
}
