<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging configuration for tests. Surefire writes the output to target/*-reports/*-output.txt. -->
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{1} %msg %kvp%n</pattern>
    </encoder>
  </appender>
  <logger name="io.skerry" level="INFO"/>
  <logger name="audit" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
