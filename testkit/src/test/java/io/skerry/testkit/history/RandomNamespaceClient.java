package io.skerry.testkit.history;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Performs random operations on a directory's entries and returns them as history events.
final class RandomNamespaceClient {
  private static final int NAMES = 4;

  /// Errors which guarantee that the operation had no effect.
  private static final Set<ErrorCode> DEFINITE_FAILURES =
      Set.of(ErrorCode.NOT_FOUND, ErrorCode.ALREADY_EXISTS);

  private final int clientId;
  private final FileSystem files;
  private final SplittableRandom random;
  private final int mutationsPerMille;

  /// @param mutationsPerMille mutations per 1,000 operations
  RandomNamespaceClient(
      int clientId, FileSystem files, SplittableRandom random, int mutationsPerMille) {
    this.clientId = clientId;
    this.files = files;
    this.random = random;
    this.mutationsPerMille = mutationsPerMille;
  }

  /// Performs one random operation.
  ///
  /// @return the event, or empty for a read without a definite result, which does not constrain the
  ///   history
  Optional<Event<NameOperation, NameResult>> runOperation(String directory) {
    NameOperation operation = randomOperation();
    long invoked = System.nanoTime();
    try {
      NameResult result = perform(directory, operation);
      return Optional.of(Event.of(clientId, operation, result, invoked, System.nanoTime()));
    } catch (SkerryException e) {
      if (DEFINITE_FAILURES.contains(e.errorCode())) {
        NameResult refused = new NameResult.Refused(e.errorCode());
        return Optional.of(Event.of(clientId, operation, refused, invoked, System.nanoTime()));
      }
      boolean isRead =
          operation instanceof NameOperation.Lookup || operation instanceof NameOperation.Enumerate;
      return isRead ? Optional.empty() : Optional.of(Event.unknown(clientId, operation, invoked));
    }
  }

  private NameOperation randomOperation() {
    String name = name(random.nextInt(NAMES));
    if (random.nextInt(1_000) >= mutationsPerMille) {
      return random.nextInt(4) == 0
          ? new NameOperation.Enumerate()
          : new NameOperation.Lookup(name);
    }
    int choice = random.nextInt(4);
    if (choice < 2) {
      return new NameOperation.Create(name);
    }
    if (choice < 3) {
      return new NameOperation.Remove(name);
    }
    int source = random.nextInt(NAMES);
    return new NameOperation.Move(
        name(source), name((source + 1 + random.nextInt(NAMES - 1)) % NAMES));
  }

  private static String name(int index) {
    return String.valueOf((char) ('a' + index));
  }

  private NameResult perform(String directory, NameOperation operation) throws SkerryException {
    switch (operation) {
      case NameOperation.Create(String name) -> {
        return new NameResult.Found(files.createDirectory(directory + '/' + name, 0755).inode());
      }
      case NameOperation.Remove(String name) -> files.removeDirectory(directory + '/' + name);
      case NameOperation.Move(String source, String target) ->
          files.rename(directory + '/' + source, directory + '/' + target, false);
      case NameOperation.Lookup(String name) -> {
        return new NameResult.Found(files.stat(directory + '/' + name).inode());
      }
      case NameOperation.Enumerate() -> {
        SortedMap<String, Long> listed = new TreeMap<>();
        for (FileStatus status : files.list(directory)) {
          listed.put(status.name(), status.inode());
        }
        return new NameResult.Listed(listed);
      }
    }
    return new NameResult.Done();
  }
}
