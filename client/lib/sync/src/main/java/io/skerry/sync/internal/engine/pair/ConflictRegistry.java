package io.skerry.sync.internal.engine.pair;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Lists unresolved conflicts and applies the user's decisions, using only the local side.
public final class ConflictRegistry {
  /// Properties from the path of a conflict copy of a local version to the contested path.
  public static final String LOCAL_COPIES = "local-copy";

  /// Properties from the path of a manual conflict to the versions that were reported.
  public static final String MANUAL = "manual";

  /// Properties from the path of a manual conflict to the user's [Conflict.Choice].
  public static final String DECISIONS = "decision";

  private final PairContext pair;
  private final SyncState state;

  public ConflictRegistry(PairContext pair) {
    this.pair = pair;
    this.state = pair.state();
  }

  public List<Conflict> list() throws IOException {
    Map<String, String> localCopies = state.properties(LOCAL_COPIES);
    Set<String> decided = state.properties(DECISIONS).keySet();
    Set<String> agreed = state.conflictCopies();
    Map<String, Problem> problems = state.problems();
    Set<String> known = new TreeSet<>(agreed);
    known.addAll(localCopies.keySet());
    List<Conflict> conflicts = new ArrayList<>();
    for (String copy : known) {
      // In a cluster, each lookup would take a request.
      if (pair.local().isHashing()
          ? existsLocally(copy)
          : agreed.contains(copy) || problems.containsKey(copy)) {
        String path = localCopies.getOrDefault(copy, ConflictName.original(copy).orElse(copy));
        conflicts.add(new Conflict(path, Optional.of(copy), localCopies.containsKey(copy)));
      }
    }
    for (Problem problem : problems.values()) {
      String path = problem.path();
      if (problem.kind() == Problem.Kind.CONFLICT && !decided.contains(path)) {
        conflicts.add(new Conflict(path, Optional.empty(), false));
      } else if (!known.contains(path)) {
        ConflictName.original(path)
            .ifPresent(original -> conflicts.add(new Conflict(original, Optional.of(path), false)));
      }
    }
    conflicts.sort(Comparator.comparing(Conflict::path));
    return conflicts;
  }

  private boolean existsLocally(String path) throws IOException {
    try {
      return !pair.local().stat(path).isAbsent();
    } catch (IOException e) {
      pair.describe(path, e);
      return true;
    }
  }

  /// Returns the paths that the next pass must examine.
  public Set<String> resolve(String path, Conflict.Choice choice) throws IOException {
    List<Conflict> all = list();
    List<Conflict> found =
        all.stream()
            .filter(conflict -> conflict.copy().orElse(conflict.path()).equals(path))
            .toList();
    Conflict manual = new Conflict(path, Optional.empty(), false);
    if (found.contains(manual)) {
      found = List.of(manual); // A conflict copy can itself be contested.
    } else if (found.isEmpty()) {
      found = all.stream().filter(conflict -> conflict.path().equals(path)).toList();
    }
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          path
              + (found.isEmpty()
                  ? " has no conflict"
                  : " has several conflict copies; name one of them"));
    }
    if (found.get(0).copy().isEmpty()) {
      state.setProperty(DECISIONS, path, choice.name());
      return Set.of(path);
    }
    return resolveCopy(found.get(0), choice);
  }

  public Set<String> resolveCopy(Conflict conflict, Conflict.Choice choice) throws IOException {
    String copy = conflict.copy().orElseThrow();
    Entry entry = pair.local().stat(copy);
    if (!entry.isPresent()) {
      throw new IOException(copy + " is not available locally; run a two-way sync first");
    }
    String destination =
        choice == Conflict.Choice.BOTH ? ConflictName.settled(copy) : conflict.path();
    if (choice != Conflict.Choice.BOTH
        && (choice == Conflict.Choice.LOCAL) != conflict.copyIsLocal()) {
      discard(copy);
    } else {
      if (choice != Conflict.Choice.BOTH) {
        // Anyone who can create a file in the directory can name it like a conflict copy.
        if (pair.local().stat(destination).attributes().differsInOwner(entry.attributes())) {
          throw new IOException(
              copy + " and " + destination + " have different owners; keep both, or delete one");
        }
        replace(destination, copy, entry);
      } else {
        pair.apply(Side.LOCAL, copy, entry, new Operation.Move(destination));
      }
    }
    state.removeProperty(LOCAL_COPIES, copy);
    return Set.of(copy, destination);
  }

  /// The discarded version is deleted only once the chosen one has its name.
  private void replace(String path, String copy, Entry chosen) throws IOException {
    Entry old = requireRemovable(path);
    String aside = ConflictName.of(path, "discarded", Digest.of(copy.getBytes(UTF_8)));
    if (!old.isAbsent()) {
      pair.apply(Side.LOCAL, path, old, new Operation.Move(aside));
    }
    try {
      pair.apply(Side.LOCAL, copy, chosen, new Operation.Move(path));
    } catch (IOException e) {
      if (!old.isAbsent() && pair.local().stat(path).isAbsent()) {
        pair.apply(Side.LOCAL, aside, pair.local().stat(aside), new Operation.Move(path));
      }
      throw e;
    }
    discard(aside);
  }

  private Entry requireRemovable(String path) throws IOException {
    Entry entry = pair.local().stat(path);
    if (entry.isDirectory() && !pair.local().list(path).isEmpty()) {
      throw new IOException(
          path + " is a directory with entries; move or delete it first, or keep both versions");
    }
    return entry;
  }

  private void discard(String path) throws IOException {
    Entry entry = requireRemovable(path);
    if (!entry.isAbsent()) {
      pair.apply(Side.LOCAL, path, entry, new Operation.Delete());
    }
  }
}
