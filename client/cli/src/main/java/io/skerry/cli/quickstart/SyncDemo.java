package io.skerry.cli.quickstart;

import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

/// Synchronizes two folders through the cluster, and checks each result on disk. The steps build on
/// each other in the order of their declaration.
final class SyncDemo {
  private static final String FILE = "plan.txt";
  private static final String ORIGINAL = "Meet on Monday";
  private static final String LAPTOP_EDIT = "Meet on Tuesday";
  private static final String DESKTOP_EDIT = "Meet on Friday";

  private final Clients clients;
  private final Path scratch;
  private final String remote;
  private final Path laptop;
  private final Path desktop;

  /// @param scratch the local directory in which to create the folders
  /// @param remote a cluster directory that does not exist yet
  SyncDemo(Clients clients, Path scratch, String remote) {
    this.clients = clients;
    this.scratch = scratch;
    this.remote = remote;
    this.laptop = scratch.resolve("laptop");
    this.desktop = scratch.resolve("desktop");
  }

  void propagateEdit() throws IOException {
    Files.createDirectory(laptop);
    write(laptop, ORIGINAL);
    sync(laptop);
    sync(desktop);
    expect(desktop.resolve(FILE), ORIGINAL);
  }

  void keepConflict() throws IOException {
    write(laptop, LAPTOP_EDIT);
    write(desktop, DESKTOP_EDIT);
    sync(laptop);
    sync(desktop);
    sync(laptop);
    expect(desktop.resolve(FILE), LAPTOP_EDIT);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(laptop, "*.conflict-*")) {
      Iterator<Path> copies = entries.iterator();
      if (!copies.hasNext()) {
        throw CommandException.of(laptop + ": the conflict copy is missing");
      }
      expect(copies.next(), DESKTOP_EDIT);
    }
  }

  /// Returns false if the namespace has kept no earlier version.
  boolean restoreVersion() throws IOException {
    String path = remote + "/" + FILE;
    List<String> table = clients.run("alice", "version", "list", path).linesOrFail();
    if (table.size() <= 2) { // the header and the current version
      return false;
    }
    String id = table.get(2).split(" ", 2)[0];
    print("version restore", clients.run("alice", "version", "restore", path, id).orFail());
    sync(laptop);
    expect(laptop.resolve(FILE), ORIGINAL);
    return true;
  }

  private void write(Path folder, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(FILE), text);
    print("write " + scratch.relativize(file), '"' + text + '"');
  }

  private void sync(Path folder) {
    String device = scratch.relativize(folder).toString();
    print(
        "sync " + device,
        clients.run("alice", "sync", "--device", device, folder.toString(), remote).orFail());
  }

  private void expect(Path file, String expected) throws IOException {
    String text = Files.readString(file);
    print("read " + scratch.relativize(file), '"' + text + '"');
    if (!text.equals(expected)) {
      throw CommandException.of(file + ": expected \"" + expected + '"');
    }
  }

  private void print(String action, String result) {
    clients.context().terminal().step("   %-22s  %s".formatted(action, result));
  }
}
