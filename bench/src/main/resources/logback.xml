<configuration>
  <!-- Log only warnings, so that logging does not affect the measurements. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${verdigris.bench.log:-WARN}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
