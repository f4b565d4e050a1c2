package org.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.sync.replica.NotSyncedException;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.sync.replica.ReplicaEntry;
import io.skerry.sync.replica.ReplicaOptions;
import io.skerry.sync.replica.VersionMismatchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// Appends a line to a shared file, whether or not the cluster is reachable.
///
/// Usage: `OfflineNotes IDENTITY-DIR METADATA-HOST:PORT REPLICA-DIR KEY-FILE TEXT`, where the key
/// file holds 32 random bytes.
public final class OfflineNotes {
  private static final String NOTES = "notes.txt";

  public static void main(String[] args) throws Exception {
    var config = ClientConfig.ofIdentity(Path.of(args[0]), List.of(args[1]));
    byte[] key = Files.readAllBytes(Path.of(args[3]));
    var options =
        ReplicaOptions.defaults()
            .withListener(
                (replica, change) -> System.out.println(change.kind() + " " + change.path()));
    try (var client = Skerry.connect(config);
        var replica = OfflineReplica.open(Path.of(args[2]), client, "/demo/notes", key, options)) {
      boolean online = synchronize(replica); // Starting from the latest version avoids conflicts.
      append(replica, args[4]);
      System.out.println(
          online && synchronize(replica) ? "Saved in the cluster:" : "Saved on this device:");
      System.out.print(new String(replica.read(NOTES), UTF_8));
      for (var conflict : replica.conflicts()) {
        System.out.println("Conflict: " + conflict.copy().orElse(conflict.path()));
      }
    }
  }

  private static void append(OfflineReplica replica, String line) throws IOException {
    while (true) {
      long version = replica.stat(NOTES).map(ReplicaEntry::version).orElse(ReplicaEntry.ABSENT);
      try {
        String text = version == ReplicaEntry.ABSENT ? "" : new String(replica.read(NOTES), UTF_8);
        replica.writeIfVersion(NOTES, version, (text + line + "\n").getBytes(UTF_8));
        return;
      } catch (VersionMismatchException | NoSuchFileException e) {
        // A change from another device has just arrived; start again.
      }
    }
  }

  private static boolean synchronize(OfflineReplica replica) throws Exception {
    try {
      replica.awaitSynced(Duration.ofSeconds(10));
      return true;
    } catch (TimeoutException | NotSyncedException e) {
      System.out.println("Not synchronized: " + e.getMessage());
      return false;
    }
  }
}
