package io.skerry.cli.quickstart;

import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

/// Synchronizes the folders of two users through a share, and checks each result on disk. The steps
/// build on each other in the order of their declaration.
final class SyncDemo {
  private static final String FILE = "plan.txt";
  private static final String ORIGINAL = "Meet on Monday";
  private static final String ALICE_EDIT = "Meet on Tuesday";
  private static final String BOB_EDIT = "Meet on Friday";

  private final Clients clients;
  private final Path scratch;
  private final String remote;
  private final Path alice;
  private final Path bob;

  /// @param scratch the local directory in which to create the folders
  /// @param remote a cluster directory that does not exist yet
  SyncDemo(Clients clients, Path scratch, String remote) {
    this.clients = clients;
    this.scratch = scratch;
    this.remote = remote;
    this.alice = scratch.resolve("alice");
    this.bob = scratch.resolve("bob");
  }

  void propagateEdit() throws IOException {
    Files.createDirectory(alice);
    write(alice, ORIGINAL);
    sync(alice);
    print(
        "share add", clients.run("alice", "share", "add", remote, "user:bob", "--write").orFail());
    sync(bob);
    expect(bob.resolve(FILE), ORIGINAL);
  }

  void keepConflict() throws IOException {
    write(alice, ALICE_EDIT);
    write(bob, BOB_EDIT);
    sync(alice);
    sync(bob);
    sync(alice);
    expect(bob.resolve(FILE), ALICE_EDIT);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(alice, "*.conflict-*")) {
      Iterator<Path> copies = entries.iterator();
      if (!copies.hasNext()) {
        throw CommandException.of(alice + ": the conflict copy is missing");
      }
      expect(copies.next(), BOB_EDIT);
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
    sync(alice);
    expect(alice.resolve(FILE), ORIGINAL);
    return true;
  }

  private void write(Path folder, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(FILE), text);
    print("write " + scratch.relativize(file), '"' + text + '"');
  }

  private void sync(Path folder) {
    String user = scratch.relativize(folder).toString();
    print(
        "sync as " + user,
        clients.run(user, "sync", "--device", user, folder.toString(), remote).orFail());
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
