package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.DiskException;
import io.skerry.disk.Stat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Holds the originals of a batch that has been copied to another file system, if a program may
/// still have one open. A write through its descriptor reaches only the original.
///
/// They are in a private directory beside the folder, so that a copy of the folder has none. If a
/// rename cannot reach that, as from the root of a disk, they are in the marker.
public final class ReplacedOriginals {
  /// A file in a kept batch with the path of the directory that holds its originals.
  private static final String POINTER = "originals";

  private static final String PREFIX = ".skerry-replaced-";
  private static final String IN_MARKER = "replaced";

  private final Path beside;
  private final DiskBackend backend;
  private final Descriptor marker;

  /// Something that is done with the originals of a batch.
  interface Visitor {
    /// Returns the number of files checked.
    int visit(Descriptor batch) throws IOException;
  }

  /// @param folder the real path of the folder
  /// @param state its state directory
  ReplacedOriginals(Path folder, Path state, DiskBackend backend, Descriptor marker) {
    this.beside = folder.resolveSibling(PREFIX + state.getFileName());
    this.backend = backend;
    this.marker = marker;
  }

  /// Returns the directory beside a folder that has the originals of a kept batch, if it exists.
  public static Optional<Path> locate(Path keptBatch) throws IOException {
    Path pointer = keptBatch.resolve(POINTER);
    return Files.isRegularFile(pointer)
        ? existing(Files.readString(pointer)).map(it -> it.resolve(keptBatch.getFileName()))
        : Optional.empty();
  }

  private static Optional<Path> existing(String pointer) {
    return Optional.of(Path.of(pointer))
        .filter(it -> String.valueOf(it.getFileName()).startsWith(PREFIX))
        .filter(it -> Files.isDirectory(it, LinkOption.NOFOLLOW_LINKS));
  }

  /// Moves a batch out of `staging`.
  ///
  /// @param copy the batch's directory in `kept`, whose name is `keptName`
  void adopt(Descriptor staging, String name, Descriptor copy, String keptName) throws IOException {
    copy.remove(POINTER);
    try (Descriptor pointer = copy.create(POINTER)) {
      pointer.write(0, beside.toString().getBytes(UTF_8));
      pointer.sync();
    }
    copy.sync();
    if (!tryMoveBeside(staging, name, keptName)) {
      try (Descriptor target = marker.openOrCreateDirectory(IN_MARKER)) {
        staging.rename(name, target, keptName);
        target.sync();
      }
    }
  }

  private boolean tryMoveBeside(Descriptor staging, String name, String keptName)
      throws IOException {
    try (Descriptor parent = openParent(beside)) {
      Stat own = marker.status();
      if (parent.status().device() != own.device()) {
        return false;
      }
      try (Descriptor target = parent.openOrCreateDirectory(nameOf(beside))) {
        if (target.status().uid() != own.uid()) {
          return false;
        }
        target.makePrivate();
        parent.sync();
        staging.rename(name, target, keptName);
        target.sync();
        return true;
      } finally {
        DiskCopy.removeIfEmpty(parent, nameOf(beside));
      }
    } catch (DiskException e) {
      if (!staging.finds(name)) {
        throw e;
      }
      return false;
    }
  }

  /// Passes the originals of a kept batch to `visitor`, if there are any.
  ///
  /// @param remove whether to remove them afterwards
  /// @return the result of `visitor`, or 0
  int visit(Descriptor copy, String keptName, Visitor visitor, boolean remove) throws IOException {
    if (!copy.finds(POINTER)) {
      return 0;
    }
    int checked = visit(marker, IN_MARKER, keptName, visitor, remove);
    Optional<Path> directory;
    try (Descriptor pointer = copy.open(POINTER)) {
      directory = existing(new String(pointer.readAll(), UTF_8));
    }
    if (directory.isPresent()) {
      try (Descriptor parent = openParent(directory.get())) {
        checked += visit(parent, nameOf(directory.get()), keptName, visitor, remove);
      }
    }
    return checked;
  }

  /// Visits and removes the originals of a kept batch that the user has deleted.
  void discard(String keptName, Visitor visitor) throws IOException {
    visit(marker, IN_MARKER, keptName, visitor, /* remove= */ true);
    if (existing(beside.toString()).isPresent()) {
      try (Descriptor parent = openParent(beside)) {
        visit(parent, nameOf(beside), keptName, visitor, /* remove= */ true);
      }
    }
  }

  /// Returns the names of the batches that have originals at the folder's present location.
  List<String> names() throws IOException {
    List<String> names = new ArrayList<>(names(marker, IN_MARKER));
    if (existing(beside.toString()).isPresent()) {
      try (Descriptor parent = openParent(beside)) {
        names.addAll(names(parent, nameOf(beside)));
      }
    }
    return names;
  }

  private List<String> names(Descriptor parent, String name) throws IOException {
    if (!isOwnDirectory(parent, name)) {
      return List.of();
    }
    try (Descriptor directory = parent.openDirectory(name)) {
      return directory.names();
    }
  }

  /// Another user may be able to create entries beside the folder.
  private boolean isOwnDirectory(Descriptor parent, String name) throws IOException {
    Stat status = parent.status(name);
    return status.isDirectory() && status.uid() == marker.status().uid();
  }

  private int visit(
      Descriptor parent, String name, String keptName, Visitor visitor, boolean remove)
      throws IOException {
    if (!isOwnDirectory(parent, name)) {
      return 0;
    }
    int checked = 0;
    try (Descriptor directory = parent.openDirectory(name)) {
      if (directory.status(keptName).isDirectory()) {
        try (Descriptor batch = directory.openDirectory(keptName)) {
          checked = visitor.visit(batch);
        }
      }
      if (remove) {
        DiskCopy.remove(directory, keptName);
      }
    }
    if (remove) {
      DiskCopy.removeIfEmpty(parent, name);
    }
    return checked;
  }

  private Descriptor openParent(Path directory) throws IOException {
    Path parent = directory.resolveSibling(".");
    return backend.openRoot(parent, parent.normalize().toString());
  }

  private static String nameOf(Path directory) {
    return String.valueOf(directory.getFileName());
  }
}
