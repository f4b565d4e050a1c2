package io.skerry.sync.folder;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.skerry.client.config.TrustStore;
import io.skerry.proto.types.Macs;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.folder.FolderEndpoint;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.RecordCipher;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The state that release 0.1.0 stored in the marker directory. Its records in the [TrustStore]
/// remain after the migration, because copies and backups of the folder share them.
record EmbeddedState(FolderState owner) {
  private static final String USES = "uses";

  /// Returns whether the marker holds a state that this user created, rather than downloaded.
  boolean isAuthentic() throws IOException {
    Optional<String> id = owner.id();
    Optional<String> key =
        id.isPresent() ? TrustStore.of(owner.user()).read("folder-" + id.get()) : Optional.empty();
    if (key.isEmpty()) {
      return false;
    }
    try (Stream<Path> entries = Files.walk(owner.marker(), 1)) {
      if (entries.anyMatch(Files::isSymbolicLink)) {
        return false;
      }
    }
    if (FolderBinding.read(owner.marker(), owner.folder()).isEmpty()) {
      return true;
    }
    String text = Files.readString(owner.marker().resolve(FolderState.SETTINGS), ISO_8859_1);
    byte[] signed = text.substring(text.indexOf('\n') + 1).getBytes(ISO_8859_1);
    byte[] mac = Macs.sign(key.get().getBytes(ISO_8859_1), signed);
    return text.startsWith("#" + HexFormat.of().formatHex(mac) + "\n");
  }

  /// Finishes a copy of this state. A backup that was restored over the folder has fewer uses than
  /// the record outside it.
  ///
  /// @param commit makes the folder refer to the copy
  void migrate(Path copy, String identity, Database.Work commit) throws IOException {
    TrustStore records = TrustStore.of(owner.user());
    String name = USES + "-" + owner.id().orElseThrow() + "-" + identity;
    long recorded = Long.parseLong(records.read(name).orElse("0"));
    long own;
    try (SyncState base = SyncState.open(copy.resolve(FolderState.DATABASE), RecordCipher.NONE)) {
      own = Long.parseLong(base.properties(USES).getOrDefault(USES, "0"));
      if (own < recorded) {
        SyncPair.markRestored(base);
      }
    }
    commit.run();
    records.write(name, Long.toString(Math.max(own, recorded) + 1)); // Backups are now outdated.
  }

  /// Deletes the files that have been migrated. The endpoint moves the retained ones.
  ///
  /// @throws IOException if the marker has other ignore rules than the state
  void removeRemains(Path state) throws IOException {
    Path rules = owner.marker().resolve(FolderEndpoint.RULES_FILE);
    Path current = state.resolve(FolderEndpoint.RULES_FILE);
    if (Files.exists(rules, NOFOLLOW_LINKS)
        && (Files.notExists(current) || Files.mismatch(rules, current) >= 0)) {
      throw new IOException(
          rules
              + ": rules are not read from here; delete it, and add them with skerry sync ignore");
    }
    for (String suffix : List.of("", "-wal", "-shm", ".damaged")) {
      Files.deleteIfExists(owner.marker().resolve(FolderState.DATABASE + suffix));
    }
    for (String name : List.of(FolderState.SETTINGS, FolderEndpoint.RULES_FILE, "control")) {
      Files.deleteIfExists(owner.marker().resolve(name));
    }
  }
}
