package io.skerry.localcluster;

import io.skerry.client.config.Yaml;
import io.skerry.transport.net.HostPort;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;

/// One server of a local cluster: who it is and which ports it keeps.
///
/// @param port of gRPC; 0 for a worker, which serves nothing
/// @param joinPort of a metadata server; else 0
/// @param listenPort where it listens when the relay has its port; 0 without a relay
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
  static final String HOST = "127.0.0.1";

  /// Returns a node on the loopback address, with as many of `ports` as its role needs.
  public static LocalNode create(
      String name, ServerRole role, String site, String rack, IntSupplier ports) {
    int port = role == ServerRole.WORKER ? 0 : ports.getAsInt();
    int joinPort = role == ServerRole.METADATA ? ports.getAsInt() : 0;
    return new LocalNode(name, role, site, rack, port, joinPort, ports.getAsInt(), 0, HOST, false);
  }

  /// The gRPC address; for a worker that of its status page.
  public String address() {
    return port == 0 ? statusAddress() : new HostPort(host, port).toString();
  }

  /// Where it binds.
  String listenAddress() {
    return bindHost() + ':' + (listenPort == 0 ? port : listenPort);
  }

  String bindHost() {
    return loopback() ? host : "0.0.0.0";
  }

  /// Whether only this machine can connect to it.
  public boolean loopback() {
    return host.startsWith("127.");
  }

  LocalNode inOwnProcess() {
    return new LocalNode(
        name, role, site, rack, port, joinPort, statusPort, listenPort, host, false);
  }

  LocalNode behindRelay(int freePort) {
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
    values.put("role", role.word());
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
