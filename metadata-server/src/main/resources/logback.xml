<?xml version="1.0" encoding="UTF-8"?>
<!-- One JSON object a line on standard output: easy for machines, still legible. -->
<configuration>
  <!-- gRPC writes to java.util.logging, which is to drop at once what is not wanted here. -->
  <contextListener class="ch.qos.logback.classic.jul.LevelChangePropagator"/>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMDC>false</withMDC>
    </encoder>
  </appender>
  <logger name="com.alipay" level="WARN"/>
  <!-- "No data" at the first start, and one line for each try to reach a peer that is down. -->
  <logger name="com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage" level="ERROR"/>
  <logger name="com.alipay.sofa.jraft.rpc.impl.AbstractClientService" level="OFF"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- A stack trace for each client that goes while it is being answered. -->
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
