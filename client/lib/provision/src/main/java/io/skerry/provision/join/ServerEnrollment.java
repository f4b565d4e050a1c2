package io.skerry.provision.join;

import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.Yaml;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.RaftRole;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Prepares a server's directory before each start: keeps an existing identity, joins the cluster
/// or creates it (ADR 0043). The process may be killed at any point. Not thread-safe.
public final class ServerEnrollment implements AutoCloseable {
  private final Deployment deployment;
  private final Server server;
  private final Initializer initializer;
  private final ServerVolume volume;
  private final Optional<EmptyServerProbe> probe;

  /// The server to prepare.
  ///
  /// @param address as in [Deployment]
  /// @param settings configuration values by dotted key; other keys return to their defaults
  public record Server(
      Role role, String name, HostPort address, Path dir, Map<String, String> settings) {}

  /// Runs the metadata server's `init` on a spec file.
  public interface Initializer {
    void run(Path spec) throws IOException;
  }

  /// If the directory is empty, confirms that on the status port until it is filled.
  public ServerEnrollment(Deployment deployment, Server server, Initializer initializer)
      throws IOException {
    this.deployment = deployment;
    this.server = server;
    this.initializer = initializer;
    this.volume = new ServerVolume(server.dir(), server.role());
    volume.requireSettable(server.settings().keySet());
    this.probe =
        volume.isEnrolled()
            ? Optional.empty()
            : Optional.of(new EmptyServerProbe(server.address(), deployment.secret(server.role())));
  }

  /// Makes one attempt. A server that has enrolled before needs neither the network nor a secret.
  ///
  /// @return the name of the server in the cluster
  /// @throws SkerryException UNAVAILABLE if the caller should retry
  /// @throws ProvisionException if the directory belongs to another server
  public String attempt() throws IOException {
    if (!volume.isEnrolled()) {
      Path staged = volume.stage();
      try {
        join(staged);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.UNAVAILABLE
            || server.role() != Role.METADATA
            || !server.address().equals(deployment.metadata().getFirst())) {
          throw e;
        }
        requireEmpty(Role.METADATA, deployment.metadata());
        requireEmpty(Role.STORAGE, deployment.storage());
        createCluster(staged);
      }
      close();
      volume.publish(staged);
    }
    volume.secure();
    return configure();
  }

  private void join(Path staged) throws IOException {
    HostPort address = server.address();
    JoinedIdentity identity =
        deployment.enroll(
            server.role(),
            server.name(),
            volume.pendingKey().loadOrCreate(),
            List.of(address.host()));
    HostPort status = Deployment.statusAddress(address);
    HostPort advertise = address;
    if (server.role() == Role.METADATA && !identity.name().equals(server.name())) {
      // The address of a removed metadata server is never reused (ADR 0005).
      int replacement =
          Integer.parseInt(identity.name().substring((server.name() + "-r").length()));
      advertise = new HostPort(address.host(), status.port() + replacement);
    }
    var addresses =
        new NodeFiles.Addresses(
            ServerAddresses.listenAddress(advertise).toString(),
            advertise.toString(),
            status.toString(),
            Deployment.joinAddress(address).toString());
    NodeFiles.writeServer(staged, identity, addresses, deployment.masterKey(), RaftRole.VOTER);
  }

  private void requireEmpty(Role role, List<HostPort> servers) throws IOException {
    for (HostPort other : servers) {
      if (!other.equals(server.address())
          && !EmptyServerProbe.confirms(other, deployment.secret(role))) {
        throw new SkerryException(
            ErrorCode.UNAVAILABLE,
            "",
            ("no leader responds, and %s has not confirmed that it is empty, so no cluster is"
                    + " created; start all servers or, if this server's volume was lost, see"
                    + " docs/operations/containers.md")
                .formatted(other));
      }
    }
  }

  private void createCluster(Path staged) throws IOException {
    HostPort address = server.address();
    Map<String, Object> first =
        Map.of(
            "node",
            server.name(),
            "site",
            deployment.site(),
            "host",
            address.host(),
            "port",
            address.port(),
            "joinPort",
            Deployment.joinAddress(address).port(),
            "statusPort",
            Deployment.statusAddress(address).port(),
            "directory",
            staged.toString());
    // Deleted with the staging directory: administrators enroll too.
    Map<String, Object> admin = Map.of("directory", staged.resolve("admin").toString());
    Map<String, Object> spec =
        Map.of(
            "metadata",
            List.of(first),
            "masterKey",
            deployment.masterKey().toString(),
            "existingMasterKey",
            true,
            "admin",
            admin);
    initializer.run(Files.writeString(staged.resolve("init.yaml"), Yaml.text(spec)));
  }

  private String configure() throws IOException {
    Map<String, Object> values = new HashMap<>(volume.fixedValues());
    String name = String.valueOf(values.get("node"));
    if (!name.matches(Pattern.quote(server.name()) + "-r[0-9]+")) {
      requireUnchanged("name", name, server.name());
    }
    requireUnchanged("site", String.valueOf(values.get("site")), deployment.site());
    if (values.get("advertise") instanceof HostPort advertised) {
      requireUnchanged("host", advertised.host(), server.address().host());
      values.put("rack", server.name());
    }
    values.put(
        "statusListen", ServerAddresses.listenAddress(Deployment.statusAddress(server.address())));
    if (server.role() == Role.METADATA) {
      values.put("masterKey", deployment.masterKey());
      values.put("enrollmentSecrets", deployment.secrets());
    } else if (values.get("metadataServers") instanceof List<?> known) {
      values.put(
          "metadataServers",
          Stream.concat(known.stream(), deployment.metadata().stream()).distinct().toList());
    }
    values.putAll(server.settings());
    volume.configure(values);
    return name;
  }

  private void requireUnchanged(String what, String stored, String given) {
    if (!stored.equals(given)) {
      throw ProvisionException.of(
          "%s belongs to a server with the %s %s, which cannot be changed to %s"
              .formatted(server.dir(), what, stored, given));
    }
  }

  @Override
  public void close() {
    probe.ifPresent(EmptyServerProbe::close);
  }
}
