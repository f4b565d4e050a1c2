package io.skerry.transfer.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.repository.Download;
import io.skerry.transfer.repository.LoadedPaths;
import io.skerry.transfer.repository.RepositoryPath;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Decides which entries of repositories one user may read through a mount: those that run no
/// command, and those that the user wrote. Thread-safe.
public final class MountedRepositories {
  private static final int MAX_SETTINGS_BYTES = 1 << 20;
  private static final int MAX_CACHED_FILES = 256;
  private static final int MAX_CACHED_CHARS = 16 << 10;

  private final FileSystem files;
  private final LoadedPaths loaded;

  /// Git reads its settings several times in each command.
  private final Map<Content, String> admitted = new ConcurrentHashMap<>();

  /// One content of a file, with one owner and at one position.
  private record Content(String path, String versionId, int uid, boolean mustBeOwn) {}

  /// Provides the user's ID, which may take a request.
  public interface User {
    int uid() throws SkerryException;
  }

  /// @param files the user's view
  /// @param root the mounted directory
  /// @param mountPoint its absolute local path
  public MountedRepositories(FileSystem files, String root, String mountPoint) {
    this.files = files;
    this.loaded = new LoadedPaths(root, mountPoint);
  }

  /// Returns whether an entry must pass [#admits]. Sends no request.
  public boolean covers(RepositoryPath position, Download.Kind kind) throws IOException {
    return loaded.covers(position.text(), kind) || position.needsCheck(kind);
  }

  /// Returns whether the user may read this version of a file or link.
  ///
  /// @param address a path that leads to the entry; in a snapshot, it must be the full path
  /// @param changed whether the file has changed since the user opened it, so that its present
  ///   content says nothing about what has been read
  /// @throws SkerryException STALE if the entry has been replaced
  public boolean admits(
      RepositoryPath position, FileStatus entry, String address, boolean changed, User user)
      throws IOException {
    String path = position.text();
    if (entry.isSymbolicLink()) {
      boolean own = isOwn(position, entry, address, user);
      entry.linkTarget().filter(it -> own).ifPresent(target -> loaded.addLink(path, target));
      return own;
    }
    Content content =
        new Content(
            path,
            entry.versionId(),
            entry.uid(),
            changed || loaded.covers(path, Download.Kind.FILE));
    String settings = admitted.get(content);
    if (settings == null) {
      Optional<String> checked = check(position, entry, address, user, content.mustBeOwn());
      if (checked.isEmpty()) {
        return false;
      }
      settings = checked.get();
      if (admitted.size() >= MAX_CACHED_FILES) {
        admitted.clear();
      }
      if (settings.length() <= MAX_CACHED_CHARS) {
        admitted.put(content, settings);
      }
    }
    loaded.addSettings(path, settings);
    return true;
  }

  /// Returns the user's own settings in the file, if any, or empty to refuse it.
  private Optional<String> check(
      RepositoryPath position, FileStatus entry, String address, User user, boolean mustBeOwn)
      throws IOException {
    if (!isOwn(position, entry, address, user)) {
      boolean inert =
          !mustBeOwn
              && position.isInert(
                  Download.Kind.FILE, maxBytes -> read(files, entry, address, maxBytes));
      return inert ? Optional.of("") : Optional.empty();
    }
    return Optional.of(
        loaded.isSettings(position.text())
            ? read(files, entry, address, MAX_SETTINGS_BYTES)
                .map(it -> new String(it, UTF_8))
                .orElse("")
            : "");
  }

  private boolean isOwn(RepositoryPath position, FileStatus entry, String address, User user)
      throws SkerryException {
    WriteHistory history = new WriteHistory(files);
    return history.isWrittenBy(user.uid(), entry, address)
        && !history.isInMovedDirectory(position.text());
  }

  /// Returns the content of exactly this version, or empty if it is larger than `maxBytes`.
  static Optional<byte[]> read(FileSystem files, FileStatus entry, String address, int maxBytes)
      throws IOException {
    if (entry.size() > maxBytes) {
      return Optional.empty();
    }
    String path = PinnedPath.of(address, entry.inode());
    try (FileReader reader = files.open(path)) {
      byte[] bytes = reader.stream().readNBytes(maxBytes);
      if (files.stat(path).version() != entry.version()) {
        throw SkerryException.of(ErrorCode.STALE, entry.path());
      }
      return Optional.of(bytes);
    }
  }
}
