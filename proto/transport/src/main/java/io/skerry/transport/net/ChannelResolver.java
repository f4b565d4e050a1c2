package io.skerry.transport.net;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.ServerNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// How every channel finds its server (ADR 0132).
public final class ChannelResolver {
  /// Whether Java's proxy for HTTPS is meant for the cluster, too. Mostly it is for the Internet.
  private static final String BY_PROXY = "skerry.proxy";

  /// Then the next address of a name is tried.
  private static final int CONNECT_MILLIS = 3_000;

  /// One for the process, as Java's own cache: a new channel knows what others have found.
  private static final DnsCache NAMES = new DnsCache(InetAddress::getAllByName);

  private ChannelResolver() {}

  /// A channel to host:port, whose certificate must carry the name.
  ///
  /// @throws IllegalArgumentException if the address is not host:port
  public static NettyChannelBuilder to(String address, String serverName) {
    return to(HostPort.parse(address), serverName, NAMES)
        .overrideAuthority(serverName)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
  }

  @SuppressWarnings("deprecation") // a registry of resolvers is global, or forbids our own TLS
  static NettyChannelBuilder to(HostPort target, String serverName, DnsCache names) {
    if (Boolean.getBoolean(BY_PROXY)) {
      return NettyChannelBuilder.forAddress(target.host(), target.port());
    }
    Optional<InetAddress> literal = target.literal();
    if (literal.isPresent()) {
      return NettyChannelBuilder.forAddress(new InetSocketAddress(literal.get(), target.port()));
    }
    PollingNameResolver name = new PollingNameResolver(target, names);
    NettyChannelBuilder channel =
        NettyChannelBuilder.forTarget(name.getDefaultScheme() + ":///" + serverName)
            .nameResolverFactory(name);
    // TLS tells storage nodes apart, and takes any metadata server for another.
    return serverName.equals(ServerNames.ofRole(Role.METADATA))
        ? channel.intercept(new StaleAddressInterceptor(name))
        : channel;
  }

  /// Looks up, in the background, servers that are called only when their leader is lost: the DNS
  /// may be lost with it. What is not host:port is passed over.
  public static void lookAhead(List<String> addresses) {
    for (String address : addresses) {
      HostPort.tryParse(address)
          .filter(it -> it.literal().isEmpty())
          .ifPresent(it -> NAMES.prefetch(it.host()));
    }
  }
}
