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

/// Two servers on one port of two addresses, which say who they are, and a DNS that the test sets.
@Timeout(60)
final class ChannelResolverTest {
  private static final String FIRST = "127.0.0.2";
  private static final String SECOND = "127.0.0.3";
  private static final String SERVER = ServerNames.ofRole(Role.METADATA);
  private static final StringValue NOTHING = StringValue.getDefaultInstance();
  private static final MethodDescriptor<StringValue, StringValue> WHO =
      MethodDescriptor.newBuilder(ProtoUtils.marshaller(NOTHING), ProtoUtils.marshaller(NOTHING))
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName("Test/Who")
          .build();
  private static final DnsCache.Lookup UNKNOWN =
      name -> {
        throw new UnknownHostException(name);
      };

  private final Deque<Runnable> endings = new ArrayDeque<>();
  private volatile DnsCache.Lookup dns = name -> InetAddress.getAllByName(FIRST);
  private final DnsCache names = new DnsCache(name -> dns.addresses(name));
  private int port;

  @BeforeEach
  void start() throws IOException {
    for (String host : List.of(FIRST, SECOND)) {
      Server server =
          NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
              .addService(
                  ServerServiceDefinition.builder("Test")
                      .addMethod(WHO, (call, headers) -> answering(call, host))
                      .build())
              .build()
              .start();
      port = server.getPort();
      endings.push(server::shutdownNow);
    }
  }

  @AfterEach
  void stop() {
    endings.forEach(Runnable::run);
  }

  @Test
  void aNameKeepsItsAddressWhileTheDnsFailsOrHangs() throws Exception {
    assertEquals(FIRST, who(stream(named())));
    dns = UNKNOWN;
    assertEquals(FIRST, who(stream(named())));

    CompletableFuture<InetAddress[]> never = new CompletableFuture<>();
    endings.push(() -> never.cancel(false));
    dns = name -> never.join();
    assertEquals(FIRST, who(stream(named())));
  }

  @Test
  void aNameThatHasNoAddressYetIsAskedForAgain() throws Exception {
    dns = UNKNOWN;
    ManagedChannel channel = named();
    StatusException failure = assertThrows(StatusException.class, () -> who(stream(channel)));
    assertEquals("UNAVAILABLE: no address was found for skerry_m1_1", failure.getMessage());

    dns = name -> InetAddress.getAllByName(SECOND);
    assertEquals(
        SECOND,
        who(
            ClientCalls.blockingBidiStreamingCall(
                channel, WHO, CallOptions.DEFAULT.withWaitForReady())));
  }

  @Test
  void aStreamLeavesAServerThatAnswersAtTheFormerAddress() throws Exception {
    ManagedChannel channel = named();
    var stream = stream(channel);
    assertEquals(FIRST, who(stream));

    dns = name -> InetAddress.getAllByName(SECOND);
    CountDownLatch left = new CountDownLatch(1);
    channel.notifyWhenStateChanged(ConnectivityState.READY, left::countDown);
    left.await();
    StatusException ended = assertThrows(StatusException.class, () -> who(stream));

    assertEquals(Status.Code.CANCELLED, ended.getStatus().getCode());
    assertEquals(SECOND, who(stream(channel)));
  }

  @Test
  void javasProxyIsTakenOnlyOnRequest() throws Exception {
    ProxySelector usual = ProxySelector.getDefault();
    endings.push(() -> ProxySelector.setDefault(usual));
    endings.push(() -> System.clearProperty("skerry.proxy"));
    ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(FIRST, 1))); // nobody is there

    assertEquals(FIRST, who(stream(named())));
    assertEquals(FIRST, who(stream(channel(FIRST))));
    System.setProperty("skerry.proxy", "true");
    StatusException failure =
        assertThrows(StatusException.class, () -> who(stream(channel(FIRST))));
    assertEquals(Status.Code.UNAVAILABLE, failure.getStatus().getCode());
  }

  private ManagedChannel named() {
    return channel("skerry_m1_1");
  }

  private ManagedChannel channel(String host) {
    ManagedChannel channel =
        ChannelResolver.builderFor(new HostPort(host, port), SERVER, names)
            .overrideAuthority(SERVER)
            .usePlaintext()
            .build();
    endings.push(channel::shutdownNow);
    return channel;
  }

  private static BlockingClientCall<StringValue, StringValue> stream(ManagedChannel channel) {
    return ClientCalls.blockingBidiStreamingCall(channel, WHO, CallOptions.DEFAULT);
  }

  private static String who(BlockingClientCall<StringValue, StringValue> stream)
      throws InterruptedException, StatusException {
    stream.write(NOTHING);
    return stream.read().getValue();
  }

  private static ServerCall.Listener<StringValue> answering(
      ServerCall<StringValue, StringValue> call, String host) {
    call.sendHeaders(new Metadata());
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(StringValue question) {
        call.sendMessage(StringValue.of(host));
      }
    };
  }
}
