package io.skerry.sync.folder;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.TrustStore;
import io.skerry.disk.DiskBackend;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.folder.FolderEndpoint;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.RecordCipher;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Finds the state of a folder, which is `folders/ID` in the user's state directory (ADR 0069).
///
/// The random ID is in the folder's marker directory, so it survives a move. The state records
/// where its folder was last used. A copy that finds the original still there gets its own ID and a
/// copy of the state.
record FolderState(Path folder, ProcessEnvironment user) {
  static final String DATABASE = "state.db";
  static final String KEPT = "kept";
  static final String SETTINGS = "settings";

  /// An empty file in the marker. Without the state, files that its rules exclude would be
  /// uploaded.
  static final String HAS_RULES = "has-rules";

  private static final String LOCATION = "location";
  private static final int ID_LENGTH = 32;

  Path marker() {
    return folder.resolve(TreePath.STATE_DIRECTORY);
  }

  /// Returns the directory that holds the states of all folders of the user.
  Path allStates() {
    return user.stateDirectory().resolve("folders");
  }

  /// Returns the backend that the user's environment selects for the folder.
  DiskBackend backend() {
    return DiskBackend.select(folder, user);
  }

  /// Returns the ID in the marker.
  Optional<String> id() throws IOException {
    Path file = folder.resolve(TrustStore.FOLDER_ID);
    return Files.isRegularFile(file, NOFOLLOW_LINKS) && Files.size(file) == ID_LENGTH
        ? Optional.of(Files.readString(file, ISO_8859_1)).filter(id -> id.matches("[0-9a-f]+"))
        : Optional.empty();
  }

  private Optional<Path> byId() throws IOException {
    return id().map(allStates()::resolve).filter(it -> Files.exists(it.resolve(LOCATION)));
  }

  /// Returns the state for reading, which may still be that of the original of a copy, or lie in a
  /// folder of release 0.1.0.
  ///
  /// @throws IOException if the folder depends on a state that this user does not have
  Optional<Path> find() throws IOException {
    Optional<Path> state = byId();
    if (state.isPresent()) {
      return state;
    }
    if (new EmbeddedState(this).isAuthentic()) {
      return Optional.of(marker());
    }
    if (Stream.of(HAS_RULES, FolderEndpoint.RULES_FILE, DATABASE, SETTINGS)
        .anyMatch(name -> Files.exists(marker().resolve(name), NOFOLLOW_LINKS))) {
      return Optional.of(byId().orElseThrow(this::refusal)); // It may have just been migrated.
    }
    return Optional.empty();
  }

  private IOException refusal() {
    return new IOException(
        ("%s was not written by this user's sync and may have come with a download; move it out"
                + " of the folder, and the next sync combines both sides without deleting anything"
                + " and without the rules of skerry sync ignore."
                + " If you brought the folder from another machine or home directory, copy"
                + " %s from there instead")
            .formatted(marker(), user.stateDirectory()));
  }

  /// Returns the state if it was last used with the folder at this path.
  Optional<Path> claimed() throws IOException {
    Optional<Path> state = byId();
    return state.isPresent() && location(state.get()).equals(folder.toRealPath())
        ? state
        : Optional.empty();
  }

  private Path location(Path state) throws IOException {
    return folder.getFileSystem().getPath(Files.readString(state.resolve(LOCATION)));
  }

  /// Returns whether the folder of a state is where it was last used.
  boolean isInUse(Path state) throws IOException {
    return new FolderState(location(state), user).byId().equals(Optional.of(state));
  }

  /// Locks the folder, and gives it a state of its own.
  FolderEndpoint open(String device, Consumer<String> notices) throws IOException {
    return FolderEndpoint.open(folder, backend(), this::claim, device, notices);
  }

  private Path claim(String identity) throws IOException {
    Optional<Path> found = find();
    Path state;
    if (found.isEmpty()) {
      // Another machine may know the folder under this ID.
      state = create(id().orElseGet(FolderState::newId));
      assign(state);
    } else if (found.get().equals(marker())) {
      state = copy(marker());
      new EmbeddedState(this).migrate(state, identity, () -> assign(state));
    } else if (isInUse(found.get()) && !Files.isSameFile(location(found.get()), folder)) {
      state = copy(found.get());
      assign(state);
    } else {
      state = found.get();
      if (claimed().isEmpty()) {
        assign(state);
      }
    }
    new EmbeddedState(this).removeRemains(state);
    return state;
  }

  private static String newId() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private Path create(String id) throws IOException {
    Path state = allStates().resolve(id);
    PrivateFiles.createDirectories(state);
    DurableFiles.sync(allStates());
    DurableFiles.sync(user.stateDirectory());
    return state;
  }

  /// Returns a new state with the settings, rules and base of another.
  private Path copy(Path original) throws IOException {
    Path state = create(newId());
    for (String name : List.of(SETTINGS, FolderEndpoint.RULES_FILE)) {
      if (Files.exists(original.resolve(name))) {
        byte[] content = Files.readAllBytes(original.resolve(name));
        DurableFiles.replace(state.resolve(name), content, FileProtection.PRIVATE);
      }
    }
    if (Files.exists(original.resolve(DATABASE))) {
      try (SyncState base = SyncState.open(original.resolve(DATABASE), RecordCipher.NONE)) {
        base.copyTo(state.resolve(DATABASE));
        DurableFiles.sync(state.resolve(DATABASE));
      } catch (Database.CorruptException e) {
        Files.deleteIfExists(state.resolve(DATABASE)); // The next pass is a union.
      }
    }
    recordRules(state);
    return state;
  }

  /// Links the folder and a complete state. Writing the ID commits that.
  private void assign(Path state) throws IOException {
    DurableFiles.replace(
        state.resolve(LOCATION), folder.toRealPath().toString(), FileProtection.PRIVATE);
    String id = String.valueOf(state.getFileName());
    if (!id().equals(Optional.of(id))) {
      // In a working tree, Git would otherwise commit the marker, and revert it with a checkout.
      DurableFiles.replace(marker().resolve(".gitignore"), "*\n", FileProtection.PRIVATE);
      DurableFiles.replace(folder.resolve(TrustStore.FOLDER_ID), id, FileProtection.PRIVATE);
    }
  }

  /// Notes in the marker whether a state has ignore rules.
  void recordRules(Path state) throws IOException {
    Path rules = state.resolve(FolderEndpoint.RULES_FILE);
    if (Files.exists(rules) && Files.size(rules) > 0) {
      DurableFiles.replace(marker().resolve(HAS_RULES), "", FileProtection.PRIVATE);
    } else {
      Files.deleteIfExists(marker().resolve(HAS_RULES));
    }
  }
}
