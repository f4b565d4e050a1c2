package io.skerry.transport.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/// A host name or IP address with a port from 1 to 65535. In text form, IPv6 addresses are enclosed
/// in brackets. Immutable.
public record HostPort(String host, int port) {
  private static final int MAX_PORT = 65_535;

  public HostPort {
    if (host.isEmpty() || port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException("invalid address: host \"" + host + "\", port " + port);
    }
  }

  /// Parses `host:port`.
  ///
  /// @throws IllegalArgumentException if the text is malformed; the message is suitable for users
  public static HostPort parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("\"" + text + "\" is not host:port");
    }
    String host = stripBrackets(text.substring(0, colon));
    if (host.indexOf(':') >= 0 && !NetUtil.isValidIpV6Address(host)) {
      throw new IllegalArgumentException("\"" + text + "\" is not [IPv6 address]:port");
    }
    try {
      return new HostPort(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("\"" + text + "\" is not host:port", e);
    }
  }

  /// Like [#parse], but returns empty for malformed text.
  static Optional<HostPort> tryParse(String text) {
    try {
      return Optional.of(parse(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// Removes the brackets around an IPv6 address, if present.
  public static String stripBrackets(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /// Returns the host's address if it is an IP literal. Performs no DNS lookup.
  public Optional<InetAddress> literal() {
    return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(host));
  }

  /// Returns a socket address for binding. Blocks on DNS if the host is a name.
  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(host, port);
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? '[' + host + ']' : host) + ':' + port;
  }
}
