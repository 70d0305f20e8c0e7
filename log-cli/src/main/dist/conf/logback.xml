<?xml version="1.0" encoding="UTF-8"?>
<!-- What a node logs: one line an event, on standard output, for whatever runs the node to keep. -->
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <!-- Logs the same warning or error of Ratis at most twice a minute. -->
    <filter class="dev.funes.server.RepeatedLogFilter"/>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{1}: %replace(%msg %ex){'\s*[\r\n]+\s*', ' | '}%nopex%n</pattern>
    </encoder>
  </appender>

  <!-- Ratis and its gRPC tell much that is part of every start and every election. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.grpc" level="ERROR"/>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>

  <root level="INFO">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
