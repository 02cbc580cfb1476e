<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <!-- Tests provoke warnings and errors on purpose, so the log goes to a file and not to the console. -->
  <timestamp key="started" datePattern="yyyyMMdd-HHmmss"/>
  <appender name="FILE" class="ch.qos.logback.core.FileAppender">
    <file>target/test-logs/${started}.log</file>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} [%thread] %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${test.log.level:-WARN}">
    <appender-ref ref="FILE"/>
  </root>
</configuration>
