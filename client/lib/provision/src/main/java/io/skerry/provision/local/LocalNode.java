package io.skerry.provision.local;

import io.skerry.client.config.Yaml;
import io.skerry.provision.ServerRole;
import io.skerry.transport.net.HostPort;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;

/// The identity and ports of one server in a local cluster.
///
/// @param port the advertised gRPC port; 0 for a worker, which accepts no requests
/// @param joinPort the join port of a metadata server, or 0
/// @param listenPort the port to bind when the relay occupies `port`; 0 without a relay
/// @param host the name or IP address that clients and other servers connect to
/// @param embedded whether it runs inside the standalone server instead of its own process
public record LocalNode(
    String name,
    ServerRole role,
    String site,
    String rack,
    int port,
    int joinPort,
    int statusPort,
    int listenPort,
    String host,
    boolean embedded) {
  public static final String HOST = "127.0.0.1";

  /// Returns a node on the loopback address, with as many of `ports` as its role needs.
  public static LocalNode create(
      String name, ServerRole role, String site, String rack, IntSupplier ports) {
    int port = role == ServerRole.WORKER ? 0 : ports.getAsInt();
    int joinPort = role == ServerRole.METADATA ? ports.getAsInt() : 0;
    return new LocalNode(name, role, site, rack, port, joinPort, ports.getAsInt(), 0, HOST, false);
  }

  /// Returns the gRPC address, or the status address for a worker.
  public String address() {
    return port == 0 ? statusAddress() : new HostPort(host, port).toString();
  }

  /// Returns the address that the gRPC server binds.
  public String listenAddress() {
    return bindHost() + ':' + (listenPort == 0 ? port : listenPort);
  }

  public String bindHost() {
    return isLoopback() ? host : "0.0.0.0";
  }

  /// Returns whether the node accepts only local connections.
  public boolean isLoopback() {
    return host.startsWith("127.");
  }

  public LocalNode inOwnProcess() {
    return new LocalNode(
        name, role, site, rack, port, joinPort, statusPort, listenPort, host, false);
  }

  public LocalNode behindRelay(int freePort) {
    return new LocalNode(
        name, role, site, rack, port, joinPort, statusPort, freePort, host, embedded);
  }

  public String joinAddress() {
    return joinPort == 0 ? "" : new HostPort(host, joinPort).toString();
  }

  public String statusAddress() {
    return HOST + ':' + statusPort;
  }

  Map<String, Object> yaml() {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("node", name);
    values.put("role", role.label());
    values.put("site", site);
    values.put("rack", rack);
    values.put("port", port);
    values.put("joinPort", joinPort);
    values.put("statusPort", statusPort);
    values.put("listenPort", listenPort);
    values.put("host", host);
    values.put("embedded", embedded);
    return values;
  }

  static LocalNode of(Yaml yaml) {
    return new LocalNode(
        yaml.textOrFail("node"),
        ServerRole.of(yaml.textOrFail("role")),
        yaml.textOrFail("site"),
        yaml.textOrFail("rack"),
        yaml.number("port"),
        yaml.number("joinPort"),
        yaml.number("statusPort"),
        yaml.number("listenPort", 0),
        yaml.text("host").orElse(HOST),
        yaml.flag("embedded"));
  }
}
