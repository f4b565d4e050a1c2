package io.skerry.cli.dev;

import io.skerry.cli.setup.ServerRole;
import io.skerry.cli.shell.Json;
import io.skerry.client.config.Yaml;
import io.skerry.transport.net.HostPort;
import java.util.Map;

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

  String joinAddress() {
    return joinPort == 0 ? "" : new HostPort(host, joinPort).toString();
  }

  String statusAddress() {
    return HOST + ':' + statusPort;
  }

  Map<String, Object> yaml() {
    return Json.object(
        "node",
        name,
        "role",
        role.word(),
        "site",
        site,
        "rack",
        rack,
        "port",
        port,
        "joinPort",
        joinPort,
        "statusPort",
        statusPort,
        "listenPort",
        listenPort,
        "host",
        host,
        "embedded",
        embedded);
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
