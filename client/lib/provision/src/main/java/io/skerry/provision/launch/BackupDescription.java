package io.skerry.provision.launch;

import static io.skerry.proto.annotation.JsonFormat.PLAIN;

import io.skerry.client.config.Yaml;
import io.skerry.proto.annotation.JsonAs;
import io.skerry.transport.net.HostPort;
import java.time.Instant;
import java.util.List;

/// A backup in an external store, and the cluster that it was taken of.
///
/// @param otherIds the cluster's other backups in the store, oldest first
/// @param servers the metadata servers that were in service; never empty
/// @param storageName a name that a new storage node can have
/// @param workerName a name that a new worker can have
public record BackupDescription(
    String cluster,
    @JsonAs(PLAIN) long id,
    Instant created,
    List<Long> otherIds,
    List<Server> servers,
    String storageName,
    String workerName) {

  /// A metadata server.
  public record Server(String name, HostPort address, String site) {}

  public BackupDescription {
    otherIds = List.copyOf(otherIds);
    servers = List.copyOf(servers);
  }

  static BackupDescription of(Yaml yaml) {
    return new BackupDescription(
        yaml.textOrFail("cluster"),
        Long.parseLong(yaml.textOrFail("id")),
        Instant.ofEpochMilli(Long.parseLong(yaml.textOrFail("createdMillis"))),
        yaml.texts("otherIds").stream().map(Long::parseLong).toList(),
        yaml.sections("servers").stream().map(BackupDescription::server).toList(),
        yaml.textOrFail("storageName"),
        yaml.textOrFail("workerName"));
  }

  private static Server server(Yaml yaml) {
    return new Server(
        yaml.textOrFail("name"),
        HostPort.parse(yaml.textOrFail("address")),
        yaml.textOrFail("site"));
  }
}
