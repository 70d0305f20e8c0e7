package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EchoEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class JsonLogEncoderTest {
  @Test
  void replacesTheConfiguredEncoderAndWritesOneObjectPerLine() throws IOException {
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setContext(context);
    appender.setEncoder(new EchoEncoder<>());
    appender.setOutputStream(out);
    appender.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    String text = "größe \"x\"\r\n{\"level\":\"ERROR\"}\u001b";

    JsonLogEncoder.install(context);
    context.getLogger("dev.funes.Example").warn("got {}", text, new IOException("disk"));
    context.getLogger("dev.funes.Example").info("plain");

    List<String> lines = out.toString(StandardCharsets.UTF_8).lines().toList();
    assertThat(lines).hasSize(2);
    JsonNode event = new ObjectMapper().readTree(lines.getFirst());
    assertThat(event.get("time").asText())
        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z");
    assertThat(event.get("level").asText()).isEqualTo("WARN");
    assertThat(event.get("logger").asText()).isEqualTo("dev.funes.Example");
    assertThat(event.get("thread").asText()).isEqualTo(Thread.currentThread().getName());
    assertThat(event.get("message").asText()).isEqualTo("got " + text);
    assertThat(event.get("exception").asText()).startsWith("java.io.IOException: disk\n\tat ");
    assertThat(lines.getLast()).endsWith("\"message\":\"plain\"}");
  }
}
