<?xml version="1.0" encoding="UTF-8"?>
<!-- Node logging: one line per event on standard output, for the service manager to collect. -->
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <!-- Logs the same warning or error at most twice a minute, and counts the rest. -->
    <filter class="dev.funes.server.RepeatedLogFilter"/>
    <!-- FUNES_LOG_FORMAT=json replaces this encoder. -->
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{1}: %replace(%msg %ex){'\s*[\r\n]+\s*', ' | '}%nopex%n</pattern>
    </encoder>
  </appender>

  <!-- Below these levels, Ratis and gRPC log routine events of every startup and election. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.grpc" level="ERROR"/>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>

  <!-- The Kafka listener uses the message classes of kafka-clients, and reports bad input itself. -->
  <logger name="org.apache.kafka" level="ERROR"/>

  <root level="INFO">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
