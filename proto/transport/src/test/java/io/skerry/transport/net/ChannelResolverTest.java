package io.skerry.transport.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Uses a fake DNS and two servers that listen on the same port of different addresses. Each server
/// responds with its address.
@Timeout(60)
final class ChannelResolverTest {
  private static final String FIRST = "127.0.0.2";
  private static final String SECOND = "127.0.0.3";
  private static final String SERVER = ServerNames.ofRole(Role.METADATA);
  private static final StringValue EMPTY = StringValue.getDefaultInstance();
  private static final MethodDescriptor<StringValue, StringValue> IDENTIFY =
      MethodDescriptor.newBuilder(ProtoUtils.marshaller(EMPTY), ProtoUtils.marshaller(EMPTY))
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName("Test/Identify")
          .build();
  private static final DnsCache.Lookup UNKNOWN =
      name -> {
        throw new UnknownHostException(name);
      };

  private final Deque<Runnable> cleanups = new ArrayDeque<>();
  private volatile DnsCache.Lookup dns = name -> InetAddress.getAllByName(FIRST);
  private final DnsCache dnsCache = new DnsCache(name -> dns.addresses(name));
  private int port;

  @BeforeEach
  void start() throws IOException {
    for (String host : List.of(FIRST, SECOND)) {
      Server server =
          NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
              .addService(
                  ServerServiceDefinition.builder("Test")
                      .addMethod(IDENTIFY, (call, headers) -> respondWithHost(call, host))
                      .build())
              .build()
              .start();
      port = server.getPort();
      cleanups.push(server::shutdownNow);
    }
  }

  @AfterEach
  void stop() {
    cleanups.forEach(Runnable::run);
  }

  @Test
  void usesCachedAddressWhileDnsFailsOrHangs() throws Exception {
    assertEquals(FIRST, identify(stream(channelByName())));
    dns = UNKNOWN;
    assertEquals(FIRST, identify(stream(channelByName())));

    CompletableFuture<InetAddress[]> never = new CompletableFuture<>();
    cleanups.push(() -> never.cancel(false));
    dns = name -> never.join();
    assertEquals(FIRST, identify(stream(channelByName())));
  }

  @Test
  void retriesUnresolvedName() throws Exception {
    dns = UNKNOWN;
    ManagedChannel channel = channelByName();
    StatusException failure = assertThrows(StatusException.class, () -> identify(stream(channel)));
    assertEquals("UNAVAILABLE: cannot resolve host skerry_m1_1", failure.getMessage());

    dns = name -> InetAddress.getAllByName(SECOND);
    assertEquals(
        SECOND,
        identify(
            ClientCalls.blockingBidiStreamingCall(
                channel, IDENTIFY, CallOptions.DEFAULT.withWaitForReady())));
  }

  @Test
  void addressChangeCancelsOpenStreams() throws Exception {
    ManagedChannel channel = channelByName();
    var stream = stream(channel);
    assertEquals(FIRST, identify(stream));

    dns = name -> InetAddress.getAllByName(SECOND);
    CountDownLatch disconnected = new CountDownLatch(1);
    channel.notifyWhenStateChanged(ConnectivityState.READY, disconnected::countDown);
    disconnected.await();
    StatusException failure = assertThrows(StatusException.class, () -> identify(stream));

    assertEquals(Status.Code.CANCELLED, failure.getStatus().getCode());
    assertEquals(SECOND, identify(stream(channel)));
  }

  @Test
  void jvmProxyIsOptIn() throws Exception {
    ProxySelector original = ProxySelector.getDefault();
    cleanups.push(() -> ProxySelector.setDefault(original));
    cleanups.push(() -> System.clearProperty("skerry.proxy"));
    // No proxy listens on this port.
    ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(FIRST, 1)));

    assertEquals(FIRST, identify(stream(channelByName())));
    assertEquals(FIRST, identify(stream(channel(FIRST))));
    System.setProperty("skerry.proxy", "true");
    StatusException failure =
        assertThrows(StatusException.class, () -> identify(stream(channel(FIRST))));
    assertEquals(Status.Code.UNAVAILABLE, failure.getStatus().getCode());
  }

  private ManagedChannel channelByName() {
    return channel("skerry_m1_1");
  }

  private ManagedChannel channel(String host) {
    ManagedChannel channel =
        ChannelResolver.builderFor(new HostPort(host, port), SERVER, dnsCache)
            .overrideAuthority(SERVER)
            .usePlaintext()
            .build();
    cleanups.push(channel::shutdownNow);
    return channel;
  }

  private static BlockingClientCall<StringValue, StringValue> stream(ManagedChannel channel) {
    return ClientCalls.blockingBidiStreamingCall(channel, IDENTIFY, CallOptions.DEFAULT);
  }

  private static String identify(BlockingClientCall<StringValue, StringValue> stream)
      throws InterruptedException, StatusException {
    stream.write(EMPTY);
    return stream.read().getValue();
  }

  private static ServerCall.Listener<StringValue> respondWithHost(
      ServerCall<StringValue, StringValue> call, String host) {
    call.sendHeaders(new Metadata());
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(StringValue request) {
        call.sendMessage(StringValue.of(host));
      }
    };
  }
}
