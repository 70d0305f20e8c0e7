<configuration>
  <!-- What a run has to say it prints itself; of the clients only trouble is of interest. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.funes" level="${funes.chaos.log:-ERROR}"/>
  <logger name="org.apache.kafka" level="${funes.chaos.log:-ERROR}"/>
  <root level="ERROR">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
