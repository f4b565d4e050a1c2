package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.UnknownFieldSet;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import io.skerry.client.Skerry;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.RawBlockRead;
import io.skerry.testkit.support.RawHttp2Connection;
import io.skerry.testkit.support.StatusPages;
import io.skerry.transport.auth.TlsContexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers with small heaps survive a hostile user and keep serving others (ADR 0014).
@Tag("e2e")
@Tag("long")
final class HostileClientTest {
  private static final int CONNECTIONS = 6;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final byte[] CONTENT = Contents.of(1, 900_000);

  private static final Pattern IN_USE =
      Pattern.compile("skerry_limit_used.limit=.(memory|requests|reads|writes).. [^0]");

  @Test
  void serversStayWithinTheirHeapAndServeOtherUsers(@TempDir Path directory) throws Exception {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (LocalCluster cluster =
            LocalCluster.start(new ClusterSpec(1, 3, 1, "128m").withProcesses("m1|s1"), directory);
        Skerry alice = cluster.connect("alice")) {
      cluster.stop("s3"); // every write now needs s1
      Contents.write(alice.files(), "/demo/f", CONTENT);
      for (int i = 0; i < 200; i++) {
        alice.files().createDirectory("/demo/" + "d".repeat(250) + i, 0755);
      }
      RawBlockRead read = RawBlockRead.open(cluster.config("bob", "a"), cluster, "f").from("s1");
      assertAll(
          () ->
              attackStorage(
                  new Target(
                      cluster, alice, loop, Role.STORAGE, read.opened().getNodes(0).getAddress()),
                  read),
          () ->
              attackMetadata(
                  new Target(
                      cluster, alice, loop, Role.METADATA, cluster.metadataServers().getFirst())));
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private static void attackStorage(Target node, RawBlockRead opened) throws IOException {
    byte[] read = opened.request().toBuilder().clearBlocks().build().toByteArray();
    node.attack(
        "unread chunks",
        100,
        it -> it.start(ChunkServiceGrpc.getReadMethod()).send(read, 0).halfClose());
    node.attack(
        "partial writes", 30, it -> it.start(ChunkServiceGrpc.getWriteMethod()).send(CONTENT, 1));
    byte[] expanding = unknownFields(4_000);
    node.attack(
        "expanding reads",
        20,
        it -> it.start(ChunkServiceGrpc.getReadMethod()).send(expanding, 0).halfClose());
    node.attack(
        "rapid reset",
        500,
        it -> it.start(ChunkServiceGrpc.getReadMethod()).send(read, 0).halfClose().reset());
    node.assertReported();
  }

  private static void attackMetadata(Target server) throws IOException {
    var method = NamespaceServiceGrpc.getListMethod();
    byte[] expanding = unknownFields(30_000);
    server.attack("expanding requests", 10, it -> it.start(method).send(expanding, 0).halfClose());
    server.attack("partial requests", 30, it -> it.start(method).send(CONTENT, 1));
    ListRequest list =
        ListRequest.newBuilder()
            .setDirectory(FileRef.newBuilder().setNamespace("demo"))
            .setLimit(200)
            .build();
    server.attack(
        "unread listings", 500, it -> it.start(method).send(list.toByteArray(), 0).halfClose());
    Call call =
        Call.newBuilder()
            .setMethod(method.getFullMethodName())
            .setTimeoutMillis(60_000)
            .setRequest(list.toByteString())
            .build();
    byte[] batch =
        CallBatch.newBuilder().addAllCalls(Collections.nCopies(3_000, call)).build().toByteArray();
    server.attack(
        "unread multiplexed calls",
        50,
        it -> it.start(CallServiceGrpc.getMultiplexMethod()).send(batch, 0));
    server.attack(
        "rapid reset", 500, it -> it.start(method).send(list.toByteArray(), 0).halfClose().reset());
    server.assertReported();
  }

  /// Returns a message that is many times larger when decoded.
  private static byte[] unknownFields(int count) {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    IntStream.range(0, count).forEach(i -> fields.mergeVarintField(100 + i, 0));
    return fields.build().toByteArray();
  }

  private record Target(
      LocalCluster cluster, Skerry alice, EventLoopGroup loop, Role role, String address) {
    /// Opens streams as bob, and works as alice while they are open.
    void attack(String name, int streamsPerConnection, UnaryOperator<RawHttp2Connection> stream)
        throws IOException {
      SslContext tls = TlsContexts.client(cluster.config("bob", "a").tls());
      List<RawHttp2Connection> connections = new ArrayList<>();
      try {
        while (connections.size() < CONNECTIONS) {
          connections.add(new RawHttp2Connection(loop, tls, role, address));
          int left = streamsPerConnection;
          while (left > 0 && stream.apply(connections.getLast()).flush()) {
            left--;
          }
        }
        String path = "/demo/" + role + name;
        Contents.write(alice.files(), path, CONTENT);
        try (Skerry newcomer = cluster.connect("alice")) {
          assertArrayEquals(CONTENT, Contents.read(newcomer.files(), path), name);
        }
      } finally {
        connections.forEach(RawHttp2Connection::close);
        assertFalse(
            log().contains("MemoryError"), role + " ran out of memory: " + name + "\n" + log());
      }
    }

    /// Checks that the limit and the user are named, and that memory and permits are released.
    void assertReported() throws IOException {
      assertTrue(log().contains("\"limit\":\"memory\",\"user\":\"bob\""), cluster::logTails);
      assertTrue(log().lines().count() < 100, cluster::logTails);
      assertTrue(metrics().contains("skerry_limit_exceeded_total{limit=\"memory\"}"));
      assertFalse(metrics().contains("bob"));
      assertFalse(log().contains("\"limit\":\"memory\",\"user\":\"alice\""));
      await().atMost(TIMEOUT).until(this::metrics, it -> !IN_USE.matcher(it).find());
    }

    private String node() {
      return role == Role.STORAGE ? "s1" : "m1";
    }

    private String log() throws IOException {
      return Files.readString(cluster.server(node()).log());
    }

    private String metrics() throws IOException {
      return StatusPages.text(cluster, node());
    }
  }
}
