package io.skerry.transfer.upload;

import io.skerry.client.CreateOutcome;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.parallel.Parallel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Stores small files and folders with few requests. Thread-safe.
public final class BatchUpload {

  /// @param modified milliseconds since the epoch
  /// @param replace the ID of the version that the user agreed to replace, or empty
  public record Entry(String path, boolean directory, int size, long modified, String replace) {}

  /// @param code `CREATED`, `EXISTED` for a directory, or an error code
  public record Outcome(String code, String message) {
    static final Outcome CREATED = new Outcome("CREATED", "");
    static final Outcome EXISTED = new Outcome("EXISTED", "");
  }

  private final FileSystem files;
  private final UploadRules rules;
  private final Parallel parallel;

  public BatchUpload(FileSystem files, Parallel parallel) {
    this.files = files;
    this.rules = new UploadRules(files);
    this.parallel = parallel;
  }

  /// Returns an outcome for each entry, whose parent must exist.
  ///
  /// @param keepLinks whether the public links of replaced files serve the new content
  /// @throws SkerryException if the whole batch should be repeated
  public List<Outcome> store(List<Entry> entries, List<byte[]> contents, boolean keepLinks)
      throws IOException {
    Outcome[] outcomes = new Outcome[entries.size()];
    Map<Integer, NewEntry> created = new LinkedHashMap<>();
    List<Integer> replaced = new ArrayList<>();
    Map<String, Boolean> defaultAcls = new HashMap<>();
    for (int i = 0; i < outcomes.length; i++) {
      try {
        if (entries.get(i).replace().isEmpty()) {
          created.put(i, newEntry(entries.get(i), contents.get(i), defaultAcls));
        } else {
          replaced.add(i);
        }
      } catch (SkerryException e) {
        outcomes[i] = failed(e);
      }
    }
    Iterator<CreateOutcome> results = files.createAll(List.copyOf(created.values())).iterator();
    for (int i : created.keySet()) {
      outcomes[i] =
          results.next() instanceof CreateOutcome.Failed(SkerryException failure)
              ? notCreated(entries.get(i), failure)
              : Outcome.CREATED;
    }
    parallel.forEach(
        replaced, i -> outcomes[i] = replace(entries.get(i), contents.get(i), keepLinks));
    return List.of(outcomes);
  }

  private NewEntry newEntry(Entry entry, byte[] content, Map<String, Boolean> defaultAcls)
      throws SkerryException {
    String path = UploadRules.exact(entry.path());
    Boolean inherits = defaultAcls.get(UploadRules.parent(path));
    if (inherits == null) {
      inherits = rules.hasDefaultAcl(UploadRules.parent(path));
      defaultAcls.put(UploadRules.parent(path), inherits);
    }
    return entry.directory()
        ? NewEntry.directory(path, UploadRules.attributes(inherits, true, Optional.empty()))
        : NewEntry.file(
            path,
            ByteBuffer.wrap(content),
            UploadRules.attributes(
                inherits, false, Optional.of(Instant.ofEpochMilli(entry.modified()))));
  }

  /// An upload merges into an existing directory, but not into a link that may lead anywhere.
  private Outcome notCreated(Entry entry, SkerryException failure) throws SkerryException {
    if (!entry.directory() || UploadRules.TEMPORARY.contains(failure.errorCode())) {
      return failed(failure);
    }
    try {
      return files.stat(entry.path()).isDirectory()
          ? Outcome.EXISTED
          : new Outcome("NOT_A_DIRECTORY", "A file or link has this name; rename it first");
    } catch (SkerryException e) {
      UploadRules.rethrowIfTemporary(e);
      return failed(failure);
    }
  }

  private Outcome replace(Entry entry, byte[] content, boolean keepLinks) throws SkerryException {
    try {
      FileStatus old =
          rules.findReplaced(UploadRules.exact(entry.path()), entry.replace()).orElseThrow();
      try (StagedFile staged = files.stage(entry.path(), "", /* resume= */ false)) {
        staged.write(content, 0, content.length);
        UploadRules.replace(staged, old, keepLinks);
      }
      return Outcome.CREATED;
    } catch (SkerryException e) {
      return failed(e);
    }
  }

  private static Outcome failed(SkerryException failure) throws SkerryException {
    UploadRules.rethrowIfTemporary(failure);
    return new Outcome(failure.errorCode().name(), String.valueOf(failure.getMessage()));
  }
}
