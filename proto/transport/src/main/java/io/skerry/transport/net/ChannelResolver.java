package io.skerry.transport.net;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.ServerNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// Creates channel builders with Skerry's name resolution (ADR 0023) and version check.
/// Thread-safe.
public final class ChannelResolver {
  /// System property that routes cluster traffic through the JVM's HTTPS proxy. Off by default,
  /// because that proxy is usually meant for the Internet.
  private static final String PROXY_PROPERTY = "skerry.proxy";

  /// After this timeout, the host's next address is tried.
  private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

  /// Shared by all channels in the process, like the JVM's own DNS cache.
  private static final DnsCache DNS_CACHE = new DnsCache(InetAddress::getAllByName);

  private ChannelResolver() {}

  /// Returns a channel builder for a server.
  ///
  /// @param address the `host:port` to connect to
  /// @param serverName the DNS name that the server's certificate must contain
  /// @throws IllegalArgumentException if the address is not `host:port`
  public static NettyChannelBuilder builderFor(String address, String serverName) {
    return builderFor(HostPort.parse(address), serverName, DNS_CACHE)
        .overrideAuthority(serverName)
        .intercept(VersionCheck.INSTANCE)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS);
  }

  @SuppressWarnings("deprecation") // a resolver registry is global or precludes custom TLS
  static NettyChannelBuilder builderFor(HostPort target, String serverName, DnsCache dnsCache) {
    if (Boolean.getBoolean(PROXY_PROPERTY)) {
      return NettyChannelBuilder.forAddress(target.host(), target.port());
    }
    Optional<InetAddress> literal = target.literal();
    if (literal.isPresent()) {
      return NettyChannelBuilder.forAddress(new InetSocketAddress(literal.get(), target.port()));
    }
    PollingNameResolver resolver = new PollingNameResolver(target, dnsCache);
    NettyChannelBuilder channel =
        NettyChannelBuilder.forTarget(resolver.getDefaultScheme() + ":///" + serverName)
            .nameResolverFactory(resolver);
    // TLS verifies a storage node's individual name, but all metadata servers share one name.
    return serverName.equals(ServerNames.ofRole(Role.METADATA))
        ? channel.intercept(new StaleAddressInterceptor(resolver))
        : channel;
  }

  /// Resolves host names in the background, so that failover still works if DNS fails together with
  /// the leader. Malformed addresses are ignored.
  public static void prefetch(List<String> addresses) {
    for (String address : addresses) {
      HostPort.tryParse(address)
          .filter(it -> it.literal().isEmpty())
          .ifPresent(it -> DNS_CACHE.prefetch(it.host()));
    }
  }
}
