package dev.funes.client;

import java.time.Duration;

/** The examples of the guide's pages about queues, compiled. */
@SuppressWarnings("FutureReturnValueIgnored") // an unconfirmed record is delivered again
abstract class QueueExamples {
  volatile boolean running;

  abstract void process(byte[] value);

  void work(ClientConfig config) {
    try (QueueConsumer jobs = QueueConsumer.open(config, "jobs")) {
      while (running) {
        for (QueueRecord job : jobs.poll(Duration.ofSeconds(1))) {
          process(job.value());
          job.ack();
        }
      }
    }
  }

  QueueConsumer openForSlowJobs(ClientConfig config) {
    QueueOptions options = QueueOptions.DEFAULTS.withPrefetch(1).withAutoExtend(true);
    QueueConsumer jobs = QueueConsumer.open(config, "jobs", options);
    return jobs;
  }

  void retryLater(QueueRecord job) {
    try {
      process(job.value());
      job.ack();
    } catch (RuntimeException e) {
      job.nack(Duration.ofMinutes(5));
    }
  }

  void backOff(QueueRecord job) {
    long seconds = 1L << Math.min(job.deliveryCount(), 10);
    job.nack(Duration.ofSeconds(seconds));
  }

  void cancel(Admin admin, byte[] key) {
    RemovalResult result = admin.queues().remove("jobs", Removal.byKey(key));
    if (result.removed() == 0) {
      System.out.println("not cancelled: " + result.matches());
    }
  }

  void sendLater(Producer producer, byte[] value) {
    producer.send(
        ProducerRecord.of("jobs", null, value)
            .withDelay(Duration.ofMinutes(10))
            .withTimeToLive(Duration.ofHours(1)));
  }
}
