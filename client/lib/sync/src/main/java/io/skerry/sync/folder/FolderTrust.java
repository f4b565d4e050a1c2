package io.skerry.sync.folder;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.config.TrustStore;
import io.skerry.proto.types.Macs;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.transfer.disk.DiskBackend;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Tells a state directory that this user created from one that came with a download.
///
/// The directory holds a random ID, under which the user's [TrustStore] has a key that
/// authenticates the settings. The ID is not tied to a path, so a moved or copied folder keeps its
/// state.
record FolderTrust(Path folder, ProcessEnvironment environment) {
  private static final int RANDOM_BYTES = 16;
  private static final String RECORD = "folder-";

  /// Returns the backend that the user's environment selects for the folder.
  DiskBackend backend() {
    return DiskBackend.select(folder, environment);
  }

  /// Refuses a folder whose selected part overlaps the user's own files: it would upload keys, and
  /// other writers could replace the configuration.
  void requireSeparate(List<String> subtrees) throws IOException {
    ProtectedPaths own = ProtectedPaths.of(environment);
    Path root = ProtectedPaths.realPath(folder);
    for (String subtree : subtrees.isEmpty() ? List.of("") : subtrees) {
      Optional<Path> overlap = own.overlapping(root.resolve(subtree));
      if (overlap.isPresent()) {
        throw new IOException(
            "%s overlaps Skerry's own files in %s; select other subtrees with --only"
                .formatted(folder, overlap.get()));
      }
    }
  }

  /// Must precede any use of the state directory. Accepts a missing one, and one that an
  /// interrupted first use has left without content.
  void requireTrusted() throws IOException {
    Path state = folder.resolve(TreePath.STATE_DIRECTORY);
    if (Files.notExists(state, NOFOLLOW_LINKS)) {
      return;
    }
    boolean known = key().isPresent();
    try (Stream<Path> entries = Files.walk(state, known ? 1 : Integer.MAX_VALUE)) {
      if (entries.anyMatch(it -> Files.isSymbolicLink(it) || !(known || isEmpty(it)))
          // Another process may have just begun the first use.
          && (known || key().isEmpty())) {
        throw refusal();
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static boolean isEmpty(Path path) {
    return Files.isDirectory(path) || (Files.isRegularFile(path) && path.toFile().length() == 0);
  }

  IOException refusal() {
    return new IOException(
        ("%s was not written by this user's sync and may have come with a download; move it out"
                + " of the folder, and the next sync combines both sides without deleting anything"
                + " and without the rules of skerry sync ignore."
                + " If you brought the folder from another machine or home directory, copy the"
                + " files in %s from there instead")
            .formatted(folder.resolve(TreePath.STATE_DIRECTORY), store().directory()));
  }

  /// Returns whether the state directory exists and is this user's.
  boolean isClaimed() throws IOException {
    return key().isPresent();
  }

  /// Marks a new state directory as this user's. The caller holds the folder's lock.
  void claim() throws IOException {
    if (key().isEmpty()) {
      String id = random();
      store().write(RECORD + id, random());
      Files.writeString(
          folder.resolve(TrustStore.FOLDER_ID),
          id,
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.SYNC);
    }
  }

  /// Deletes the record of a state directory that is about to be deleted.
  void release() throws IOException {
    Optional<String> id = id();
    if (id.isPresent()) {
      store().delete(RECORD + id.get());
    }
  }

  /// Returns how often the state has been used in the directory with this identity.
  long uses(String root) throws IOException {
    return Long.parseLong(store().read(usesRecord(root)).orElse("0"));
  }

  void recordUses(String root, String count) throws IOException {
    store().write(usesRecord(root), count);
  }

  private String usesRecord(String root) throws IOException {
    return "uses-" + id().orElseThrow(this::refusal) + "-" + root;
  }

  /// Returns the MAC of a text, in hexadecimal.
  String sign(String text) throws IOException {
    byte[] key = key().orElseThrow(this::refusal).getBytes(ISO_8859_1);
    return HexFormat.of().formatHex(Macs.sign(key, text.getBytes(ISO_8859_1)));
  }

  private Optional<String> key() throws IOException {
    Optional<String> id = id();
    return id.isPresent() ? store().read(RECORD + id.get()) : Optional.empty();
  }

  private Optional<String> id() throws IOException {
    Path file = folder.resolve(TrustStore.FOLDER_ID);
    return Files.isRegularFile(file, NOFOLLOW_LINKS) && Files.size(file) == 2L * RANDOM_BYTES
        ? Optional.of(Files.readString(file, ISO_8859_1)).filter(id -> id.matches("[0-9a-f]+"))
        : Optional.empty();
  }

  private TrustStore store() {
    return TrustStore.of(environment);
  }

  private static String random() {
    byte[] bytes = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
