package io.skerry.transport.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/// An address as configuration and certificates name it; IPv6 addresses stand in brackets.
public record HostPort(String host, int port) {
  private static final int MAX_PORT = 65_535;

  public HostPort {
    if (host.isEmpty() || port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException("no address: host \"" + host + "\", port " + port);
    }
  }

  /// Reads "host:port".
  ///
  /// @throws IllegalArgumentException if it is not that, with a message for a person
  public static HostPort parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("\"" + text + "\" is not host:port");
    }
    String host = bare(text.substring(0, colon));
    if (host.indexOf(':') >= 0 && !NetUtil.isValidIpV6Address(host)) {
      throw new IllegalArgumentException("\"" + text + "\" is not [IPv6 address]:port");
    }
    try {
      return new HostPort(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("\"" + text + "\" is not host:port", e);
    }
  }

  /// The same; empty if it is not that.
  static Optional<HostPort> tryParse(String text) {
    try {
      return Optional.of(parse(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// A host without the brackets that it may have.
  public static String bare(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /// The host's IP address; empty if it is a name.
  public Optional<InetAddress> literal() {
    return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(host));
  }

  /// For binding; waits for the DNS if the host is a name.
  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(host, port);
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? '[' + host + ']' : host) + ':' + port;
  }
}
