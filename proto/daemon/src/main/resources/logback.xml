<?xml version="1.0" encoding="UTF-8"?>
<!-- All servers log one JSON object per line to standard output. -->
<configuration>
  <!-- Apply these levels to java.util.logging, which gRPC uses. -->
  <contextListener class="ch.qos.logback.classic.jul.LevelChangePropagator"/>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.skerry.daemon.runtime.JsonLogLayout"/>
    </encoder>
  </appender>
  <logger name="com.alipay" level="WARN"/>
  <!-- Suppress "No data" at the first start and every failed attempt to connect to a peer. -->
  <logger name="com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage" level="ERROR"/>
  <logger name="com.alipay.sofa.jraft.rpc.impl.AbstractClientService" level="OFF"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- Suppress the stack trace for every client that disconnects during a response. -->
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
  <!-- Suppress the stack trace for every oversized or truncated request. -->
  <logger name="io.grpc.netty.NettyServerStream" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
