import java.io.File;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/** Runs Artemis with a dead-letter queue. The arguments are HOST:PORT and a data directory. */
final class Artemis {
  public static void main(String[] args) throws Exception {
    var deadLetters = QueueConfiguration.of("DLQ").setRoutingType(RoutingType.ANYCAST);
    var configuration =
        new ConfigurationImpl()
            .setSecurityEnabled(false)
            .addAcceptorConfiguration("amqp", "tcp://" + args[0] + "?protocols=AMQP")
            .addQueueConfiguration(deadLetters)
            .addAddressSetting(
                "#", new AddressSettings().setDeadLetterAddress(deadLetters.getName()));
    configuration.setBrokerInstance(new File(args[1]));
    ActiveMQServers.newActiveMQServer(configuration).start();
    Thread.currentThread().join();
  }
}
