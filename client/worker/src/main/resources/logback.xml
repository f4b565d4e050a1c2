<?xml version="1.0" encoding="UTF-8"?>
<!-- One line an event on standard output: time, level, thread, logger, event, key=value pairs. -->
<configuration>
  <!-- gRPC writes to java.util.logging, which is to drop at once what is not wanted here. -->
  <contextListener class="ch.qos.logback.classic.jul.LevelChangePropagator"/>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level [%thread] %logger{0} %replace(%msg %kvp{DOUBLE}){'[\x00-\x1f]+', ' '}%n</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="STDOUT"/>
  </root>
  <logger name="io.grpc" level="WARN"/>
  <!-- A stack trace for each client that goes while it is being answered. -->
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
</configuration>
