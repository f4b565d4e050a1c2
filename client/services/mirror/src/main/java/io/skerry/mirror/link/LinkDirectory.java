package io.skerry.mirror.link;

import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHintFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorAccount;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Properties;

/// The private directory of one link on the host of its service: an identity for each cluster, and
/// the state database. Immutable; [#read] it again to see the identities of a new pairing.
///
/// @param id the link's ID
/// @param local the side whose administrator paired the link
/// @param remote the side that issued the token
public record LinkDirectory(Path path, String id, String name, Side local, Side remote) {
  /// The file that a service locks.
  public static final String LOCK = "service.lock";

  private static final String DESCRIPTION = "link.properties";

  /// Marker file: both identities may link later namespaces.
  private static final String ALL_NAMESPACES = "all-namespaces";

  /// The identity in one cluster.
  ///
  /// @param identity the directory of its certificate and key
  /// @param servers the metadata servers at the time of pairing, as host:port
  /// @param site the cluster's name at the time of pairing
  public record Side(
      String cluster, MirrorAccount account, Path identity, List<String> servers, String site) {
    public Side {
      servers = List.copyOf(servers);
    }

    public String namespace() {
      return account.namespace();
    }

    public String describe() {
      return "/" + namespace() + " at " + site;
    }

    public String principal() {
      return account.principal();
    }

    /// Returns a configuration that follows certificate renewals and remembers new servers.
    ///
    /// @throws SkerryException UNAUTHENTICATED if the identity is unreadable or has expired
    public ClientConfig config() throws SkerryException {
      ClientConfig config = ClientConfig.ofIdentity(identity, servers);
      if (config.tls().chain().get(0).getNotAfter().toInstant().isBefore(Instant.now())) {
        throw new SkerryException(
            ErrorCode.UNAUTHENTICATED,
            "",
            "the certificate of "
                + principal()
                + " has expired; pair the link again with skerry mirror token and skerry mirror"
                + " create");
      }
      return config.withLeaderHints(new LeaderHintFile(identity.resolve("hints")));
    }
  }

  /// Returns whether the directory holds a link.
  public static boolean exists(Path path) {
    return Files.exists(path.resolve(DESCRIPTION));
  }

  /// Reads a link's description.
  ///
  /// @throws IOException if it is missing or damaged
  public static LinkDirectory read(Path path) throws IOException {
    Path file = path.resolve(DESCRIPTION);
    Properties values = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      values.load(reader);
      return new LinkDirectory(
          path,
          get(values, "id"),
          get(values, "name"),
          side(path, values, "local"),
          side(path, values, "remote"));
    } catch (IllegalArgumentException | NoSuchElementException | CharacterCodingException e) {
      throw new IOException(file + " is damaged; remove its directory and pair the link again", e);
    }
  }

  private static Side side(Path path, Properties values, String side) {
    MirrorAccount account = MirrorAccount.parse(get(values, side + ".account")).orElseThrow();
    return new Side(
        get(values, side + ".cluster"),
        account,
        path.resolve(account.name()),
        List.of(get(values, side + ".servers").split(",")),
        get(values, side + ".site"));
  }

  private static String get(Properties values, String key) {
    return Optional.ofNullable(values.getProperty(key)).orElseThrow();
  }

  /// Stores the description atomically, and then removes the identities of earlier pairings.
  public void write() throws IOException {
    StateFiles.write(
        path.resolve(DESCRIPTION),
        "id=" + id + "\nname=" + name + '\n' + text("local", local) + text("remote", remote));
    for (Path entry : StateFiles.list(path)) {
      if (isLeftByPairing(entry)
          && !entry.equals(local.identity())
          && !entry.equals(remote.identity())) {
        StateFiles.delete(entry);
      }
    }
  }

  /// Returns whether an entry is an identity or a temporary file.
  public static boolean isLeftByPairing(Path entry) {
    String name = String.valueOf(entry.getFileName());
    return MirrorAccount.parse(name).isPresent() || DurableFiles.isTemporary(entry);
  }

  private static String text(String key, Side side) {
    return "%1$s.cluster=%2$s\n%1$s.account=%3$s\n%1$s.servers=%4$s\n%1$s.site=%5$s\n"
        .formatted(
            key,
            side.cluster(),
            side.account().name(),
            String.join(",", side.servers()),
            side.site());
  }

  /// Returns whether the link is part of a mirror of all namespaces.
  public boolean coversLaterNamespaces() {
    return Files.exists(path.resolve(ALL_NAMESPACES));
  }

  public void setCoversLaterNamespaces(boolean covers) throws IOException {
    if (covers) {
      StateFiles.write(path.resolve(ALL_NAMESPACES), "");
    } else {
      StateFiles.delete(path.resolve(ALL_NAMESPACES));
    }
  }

  /// Returns the path of the state database, which may not exist yet.
  public Path stateFile() {
    return path.resolve("state.db");
  }

  /// Removes what the service has cached. A running service keeps its lock.
  public void deleteState() throws IOException {
    for (Path entry : StateFiles.list(path)) {
      if (!isLeftByPairing(entry)
          && !entry.endsWith(DESCRIPTION)
          && !entry.endsWith(LOCK)
          && !entry.endsWith(ALL_NAMESPACES)) {
        StateFiles.delete(entry);
      }
    }
  }

  /// Removes the directory with its identities and state, unless another link has taken it over.
  public void delete() throws IOException {
    if (exists(path) && !read(path).id().equals(id)) {
      return;
    }
    Files.deleteIfExists(path.resolve(DESCRIPTION));
    StateFiles.delete(path);
  }
}
