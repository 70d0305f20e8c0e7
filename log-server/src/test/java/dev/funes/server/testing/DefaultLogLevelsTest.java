package dev.funes.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.BasicConfigurator;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.junit.jupiter.api.Test;

class DefaultLogLevelsTest {
  private final LoggerContext context = new LoggerContext();

  @Test
  void raisesTheLevelsOfTheFallbackConfiguration() {
    BasicConfigurator fallback = new BasicConfigurator();
    fallback.setContext(context);
    fallback.configure(context);

    DefaultLogLevels.applyUnlessConfigured(context);

    assertThat(context.getLogger("org.apache.ratis").getEffectiveLevel()).isEqualTo(Level.WARN);
    assertThat(context.getLogger("com.example").getEffectiveLevel()).isEqualTo(Level.INFO);
  }

  @Test
  void keepsAnyOtherConfiguration() {
    DefaultLogLevels.applyUnlessConfigured(context);

    assertThat(context.getLogger("org.apache.ratis").getEffectiveLevel()).isEqualTo(Level.DEBUG);
  }
}
