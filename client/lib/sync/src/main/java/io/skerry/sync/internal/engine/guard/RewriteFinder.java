package io.skerry.sync.internal.engine.guard;

import io.skerry.proto.content.ContentKind;
import io.skerry.proto.content.EncryptedCopies;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Finds the changes that replace a file with ciphertext, under its own name or under another one
/// in its directory.
///
/// @param held the paths that await confirmation
record RewriteFinder(PairContext pair, Set<String> held, RepositoryWork repositories) {
  /// Of more candidates, only a sample is read unless it contains ciphertext.
  private static final int MAX_UNSAMPLED = 64;

  private static final int SAMPLE_STRIDE = 8;

  private static final Set<Step.Kind> OVERWRITES =
      Set.of(Step.Kind.COPY, Step.Kind.CONFLICT, Step.Kind.MERGE);

  /// Bounds the plain files of one directory that are read because they have a suitable size.
  private static final int MAX_SKIPPED = 256;

  /// The file that takes the place of an original.
  ///
  /// @param step the step that copies it; empty if an earlier pass did
  record Replacement(Side side, String path, Entry entry, Optional<Step> step) {
    static Replacement copiedBy(Step step) {
      return new Replacement(step.target().other(), step.path(), step.source(), Optional.of(step));
    }
  }

  /// @param original overwrites or deletes the original
  /// @param certain whether plain data gives way to ciphertext. Otherwise the replacement is only
  ///   not plain, which matters if other rewrites are certain
  record Rewrite(Step original, Replacement replacement, boolean certain) {}

  /// A directory on the side that steps modify.
  record Directory(Side target, String path) {
    static Directory of(Step step) {
      return new Directory(step.target(), TreePath.parent(step.path()));
    }
  }

  /// @param counted the replacements that belong to earlier rewrites
  /// @param thorough whether to read every candidate
  List<Rewrite> find(List<Step> steps, Set<String> counted, boolean thorough) throws IOException {
    List<Rewrite> candidates = new ArrayList<>();
    for (Step step : steps) {
      if (OVERWRITES.contains(step.kind()) && hasData(step.expected()) && hasData(step.source())) {
        candidates.add(new Rewrite(step, Replacement.copiedBy(step), false));
      }
    }
    candidates.addAll(pairDeletions(steps, counted));
    if (!thorough && candidates.size() > MAX_UNSAMPLED) {
      List<Rewrite> sample =
          IntStream.iterate(0, i -> i < candidates.size(), i -> i + SAMPLE_STRIDE)
              .mapToObj(candidates::get)
              .toList();
      if (examine(sample).stream().noneMatch(Rewrite::certain)) {
        return List.of();
      }
    }
    return examine(candidates);
  }

  /// Returns the renames of files that have also been encrypted. As a copy and a deletion, such a
  /// rename can be held with the content.
  List<Move> encrypting(List<Move> moves) throws IOException {
    Map<Step, Move> byOriginal = new LinkedHashMap<>();
    List<Rewrite> candidates = new ArrayList<>();
    for (Move move : moves) {
      Step deletion = new Step(Step.Kind.DELETE, move.target(), move.from());
      Step copy = new Step(Step.Kind.COPY, move.target(), move.to());
      if (!move.isDone()
          && hasData(deletion.expected())
          && !copy.source().sameVersion(move.from().base().on(move.target().other()))
          && Directory.of(deletion).equals(Directory.of(copy))) {
        byOriginal.put(deletion, move);
        candidates.addAll(match(List.of(deletion), List.of(Replacement.copiedBy(copy))));
      }
    }
    Set<Step> certain =
        examine(candidates).stream()
            .filter(Rewrite::certain)
            .map(Rewrite::original)
            .collect(Collectors.toSet());
    byOriginal.keySet().retainAll(certain);
    return List.copyOf(byOriginal.values());
  }

  private static boolean hasData(Entry entry) {
    return entry.isFile() && entry.size() > 0;
  }

  private List<Rewrite> pairDeletions(List<Step> steps, Set<String> counted) throws IOException {
    Map<Directory, List<Step>> deletions = new LinkedHashMap<>();
    List<Step> deleting =
        steps.stream()
            .filter(it ->
                it.kind() == Step.Kind.DELETE && hasData(it.expected()) && it.source().isAbsent())
            .toList();
    Set<String> routine = deleting.isEmpty() ? Set.of() : repositories.routine(deleting);
    for (Step step : deleting) {
      if (!routine.contains(step.path())) {
        deletions.computeIfAbsent(Directory.of(step), any -> new ArrayList<>()).add(step);
      }
    }
    if (deletions.isEmpty()) {
      return List.of();
    }
    Set<String> changing = new HashSet<>(counted);
    Map<Directory, List<Replacement>> created = new LinkedHashMap<>();
    for (Step step : steps) {
      if (step.kind() == Step.Kind.DELETE || step.kind() == Step.Kind.COPY) {
        changing.add(step.path());
      }
      if (step.kind() == Step.Kind.COPY && step.expected().isAbsent()) {
        created
            .computeIfAbsent(Directory.of(step), any -> new ArrayList<>())
            .add(Replacement.copiedBy(step));
      }
    }
    List<Rewrite> pairs = new ArrayList<>();
    for (Map.Entry<Directory, List<Step>> group : deletions.entrySet()) {
      List<Replacement> files = new ArrayList<>(created.getOrDefault(group.getKey(), List.of()));
      if (!changing.contains(group.getKey().path())) {
        files.addAll(synchronizedFiles(group.getKey().path(), group.getValue(), changing));
      }
      pairs.addAll(match(group.getValue(), files));
    }
    return pairs;
  }

  /// Returns the files of a directory that may have arrived ahead of the deletions.
  private List<Replacement> synchronizedFiles(
      String directory, List<Step> deletions, Set<String> excluded) throws IOException {
    Set<String> types =
        deletions.stream().map(it -> extension(it.path())).collect(Collectors.toSet());
    List<Replacement> files = new ArrayList<>();
    for (Map.Entry<String, Entries> file : pair.state().children(directory).entrySet()) {
      String path = file.getKey();
      if (!excluded.contains(path) && !types.contains(extension(path))) {
        files.add(new Replacement(Side.LOCAL, path, file.getValue().local(), Optional.empty()));
      }
    }
    return files;
  }

  private static String extension(String path) {
    String name = TreePath.name(path);
    return name.contains(".") ? name.substring(name.lastIndexOf('.')) : "";
  }

  private List<Rewrite> match(List<Step> deletions, List<Replacement> files) throws IOException {
    EncryptedCopies<Replacement> copies = new EncryptedCopies<>();
    files.forEach(it -> copies.add(TreePath.name(it.path()), it.entry().size(), it));
    List<Rewrite> pairs = new ArrayList<>();
    List<Step> unnamed = new ArrayList<>();
    for (Step step : deletions) {
      copies
          .takeByName(TreePath.name(step.path()))
          .ifPresentOrElse(it -> pairs.add(new Rewrite(step, it, false)), () -> unnamed.add(step));
    }
    unnamed.sort(Comparator.comparingLong(step -> step.expected().size()));
    int skipped = 0;
    for (Step step : unnamed) {
      Optional<Replacement> copy = copies.takeBySize(step.expected().size());
      while (copy.isPresent() && skipped < MAX_SKIPPED && isPlainNeighbor(copy.get())) {
        skipped++;
        copy = copies.takeBySize(step.expected().size());
      }
      copy.ifPresent(it -> pairs.add(new Rewrite(step, it, false)));
    }
    return pairs;
  }

  private boolean isPlainNeighbor(Replacement file) throws IOException {
    return file.step().isEmpty() && kind(file, ContentKind.UNCLEAR) == ContentKind.PLAIN;
  }

  private ContentKind kind(Replacement file, ContentKind unreadable) throws IOException {
    return pair.sampler().kind(pair, file.side(), file.path(), file.entry(), unreadable);
  }

  private List<Rewrite> examine(List<Rewrite> candidates) throws IOException {
    return pair.parallel().map(candidates, PairContext.NETWORK_THREADS, this::examine).stream()
        .flatMap(Optional::stream)
        .toList();
  }

  /// A failure to read must not release what is held.
  private Optional<Rewrite> examine(Rewrite candidate) throws IOException {
    Step step = candidate.original();
    Replacement file = candidate.replacement();
    ContentKind unreadable =
        held.contains(step.path()) ? ContentKind.ENCRYPTED : ContentKind.UNCLEAR;
    ContentKind after = kind(file, unreadable);
    if (after == ContentKind.PLAIN) {
      return Optional.empty();
    }
    boolean certain =
        after == ContentKind.ENCRYPTED
            && pair.sampler()
                    .kind(pair, step.target(), step.path(), step.expected(), ContentKind.PLAIN)
                == ContentKind.PLAIN;
    return Optional.of(new Rewrite(step, file, certain));
  }
}
