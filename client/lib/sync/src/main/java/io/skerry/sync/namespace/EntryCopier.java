package io.skerry.sync.namespace;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.NewEntry;
import io.skerry.client.OpenOutcome;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.pacing.BandwidthLimiter;
import io.skerry.proto.types.FileType;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.namespace.Worklist.Missing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Creates the missing names of the target. A changed file becomes a new inode, so that its name,
/// content and attributes appear in one commit. Thread-safe.
final class EntryCopier {
  /// Files up to this size are sent whole, many per request.
  private static final int SMALL_BYTES = 256 << 10;

  private static final int BATCH_ENTRIES = 128;
  private static final long BATCH_BYTES = 2 << 20;
  private static final int CONCURRENT_BATCHES = 16;
  private static final int MAX_READS = 4 * RoundContext.THREADS;
  private static final EntryAttributes PRIVATE_DIRECTORY = EntryAttributes.ofMode(0700);

  private final RoundContext round;
  private final AttributeCopier attributes;
  private final BandwidthLimiter limiter;
  private final long batchBytes;

  /// @param original empty for a hard link
  private record Ready(Missing name, Optional<FileStatus> original, NewEntry entry) {}

  EntryCopier(RoundContext round, AttributeCopier attributes, long bytesPerSecond) {
    this.round = round;
    this.attributes = attributes;
    limiter = new BandwidthLimiter(bytesPerSecond);
    batchBytes =
        bytesPerSecond == 0
            ? BATCH_BYTES
            : Math.min(BATCH_BYTES, bytesPerSecond / CONCURRENT_BATCHES);
  }

  void create(List<Missing> names) throws IOException {
    List<List<Missing>> batches = new ArrayList<>();
    List<Missing> small = new ArrayList<>();
    long bytes = 0;
    for (Missing name : names) {
      long size = name.target() == 0 ? name.size() : 0;
      if (size > SMALL_BYTES) {
        batches.add(List.of(name));
        continue;
      }
      if (small.isEmpty() || small.size() == BATCH_ENTRIES || bytes > batchBytes) {
        small = new ArrayList<>();
        batches.add(0, small);
        bytes = 0;
      }
      small.add(name);
      bytes += size;
    }
    int readers =
        Math.min(RoundContext.THREADS, MAX_READS / Math.min(batches.size(), CONCURRENT_BATCHES));
    round.parallel().forEach(batches, CONCURRENT_BATCHES, batch -> createBatch(batch, readers));
  }

  private void createBatch(List<Missing> names, int readers) throws IOException {
    List<Ready> batch = Collections.synchronizedList(new ArrayList<>());
    Map<Missing, OpenOutcome> opened = openFiles(names);
    try {
      round
          .parallel()
          .forEach(
              names,
              readers,
              name ->
                  round.attempt(
                      name.path(),
                      name.size(),
                      () -> prepareOrCopy(name, opened).ifPresent(batch::add)));
    } finally {
      opened.values().forEach(OpenOutcome::close);
    }
    List<CreateOutcome> outcomes =
        round.target().files().createAll(batch.stream().map(it -> it.entry().replacing()).toList());
    round
        .work()
        .database()
        .transaction(() -> {
          for (int i = 0; i < batch.size(); i++) {
            if (outcomes.get(i) instanceof CreateOutcome.Created created) {
              record(batch.get(i), created.status());
            }
          }
        });
    for (int i = 0; i < batch.size(); i++) {
      if (outcomes.get(i) instanceof CreateOutcome.Failed failed) {
        round.fail(batch.get(i).name().path(), batch.get(i).name().size(), failed.failure());
      }
    }
  }

  private Map<Missing, OpenOutcome> openFiles(List<Missing> names) throws IOException {
    List<Missing> files =
        names.stream().filter(it -> it.target() == 0 && it.type() == FileType.REGULAR).toList();
    List<String> paths = new ArrayList<>();
    for (Missing file : files) {
      paths.add(round.source().path(file.source()));
    }
    Iterator<OpenOutcome> outcomes = round.source().files().openAll(paths).iterator();
    return files.stream().collect(Collectors.toMap(Function.identity(), it -> outcomes.next()));
  }

  private void record(Ready ready, FileStatus copy) throws IOException {
    if (ready.original().isPresent()) {
      round.copies().put(ready.original().get(), copy, Layout.EMPTY);
    }
    round.tracker().advance(ready.name().size(), 0);
    round.created(ready.name(), copy.inode());
  }

  /// Returns the entry for a batch, or else copies the file and returns empty.
  private Optional<Ready> prepareOrCopy(Missing name, Map<Missing, OpenOutcome> opened)
      throws IOException {
    String path = round.target().path(name.parent(), name.name());
    if (name.target() != 0) {
      return Optional.of(
          new Ready(
              name, Optional.empty(), NewEntry.hardLink(path, round.target().path(name.target()))));
    }
    OpenOutcome file = opened.get(name);
    if (file != null) {
      try {
        return prepareOrCopyFile(name, path, file.reader());
      } catch (InvalidContentException e) {
        omit(name, e);
        return Optional.empty();
      }
    }
    FileStatus original = round.source().stat(name.source());
    NewEntry entry =
        switch (name.type()) {
          // Its attributes follow separately, so that their failure does not block its entries.
          case DIRECTORY -> NewEntry.directory(path, PRIVATE_DIRECTORY);
          case SYMBOLIC_LINK ->
              NewEntry.symbolicLink(
                  path, original.linkTarget().orElseThrow(), attributes.forCopyOf(original));
          default ->
              NewEntry.special(
                  path, name.type(), original.device(), attributes.forCopyOf(original));
        };
    return Optional.of(new Ready(name, Optional.of(original), entry));
  }

  /// Leaves out a file, so that its writer cannot stop the recovery point. Earlier content must not
  /// keep its names: later rounds take equal paths of the recovery point to have equal content.
  private void omit(Missing name, InvalidContentException cause) throws IOException {
    for (Missing link : round.work().missingNames(name.source())) {
      if (round.target().find(link.parent(), link.name()).isPresent()) {
        round.target().files().delete(round.target().path(link.parent(), link.name()));
      }
      round.work().remove(link);
    }
    round
        .tracker()
        .omitted(name.path(), "not mirrored, because it cannot be read: " + cause.getMessage());
  }

  private Optional<Ready> prepareOrCopyFile(Missing name, String path, FileReader reader)
      throws IOException {
    EntryAttributes wanted = attributes.forCopyOf(reader.status());
    if (reader.size() > SMALL_BYTES || reader.nextHole(0) < reader.size()) {
      new StagedCopy(round, limiter, name, reader).run(wanted);
      return Optional.empty();
    }
    ByteBuffer content = ByteBuffer.allocate((int) reader.size());
    limiter.acquire(reader.size());
    try {
      reader.read(0, content.array(), 0, content.capacity());
    } catch (SkerryException e) {
      throw InvalidContentException.ofRead(e);
    }
    round.tracker().advance(0, reader.size());
    return Optional.of(
        new Ready(name, Optional.of(reader.status()), NewEntry.file(path, content, wanted)));
  }
}
