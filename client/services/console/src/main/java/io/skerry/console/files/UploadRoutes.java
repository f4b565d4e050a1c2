package io.skerry.console.files;

import io.skerry.client.CreateOutcome;
import io.skerry.client.DefaultAcl;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.JsonCodec;
import io.skerry.console.http.Routes;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Sha256;
import io.skerry.transfer.cluster.ClusterStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Uploads files and folders. A file appears only when it is complete. The console keeps no state:
/// a large file arrives in pieces, each of which resumes a staged file (ADR 0033), and small files
/// and folders arrive in batches. Thread-safe.
final class UploadRoutes {
  /// The length of the pieces that the browser hashes; `PIECE_BYTES` in `upload-requests.js`.
  private static final int PIECE_BYTES = 16 << 20;

  private static final int MAX_BATCH_ENTRIES = 256;
  private static final int MAX_BATCH_BYTES = 3 << 20;
  private static final int BUFFER_BYTES = 64 << 10;

  /// Includes the frame that the library buffers for a writer when its own budget is used up.
  private static final int STREAM_MEMORY_BYTES = 1 << 20;

  private static final int THREADS = 4;
  private static final int WRITE = 2;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  /// Failures that the browser overcomes by repeating the whole request.
  private static final Set<ErrorCode> TEMPORARY =
      Set.of(
          ErrorCode.BUSY,
          ErrorCode.UNAVAILABLE,
          ErrorCode.OUTCOME_UNKNOWN,
          ErrorCode.SESSION_LOST,
          ErrorCode.NOT_ENOUGH_REPLICAS);

  /// @param offset where the piece to compare starts, in bytes
  record Candidate(String path, long size, long offset) {}

  record PlanRequest(List<Candidate> files) {}

  /// @param digest the SHA-256 of the piece, if the file is readable and has the candidate's size
  record Existing(FileStatus status, Optional<String> digest) {}

  /// @param existing for each candidate, the entry that has its name
  /// @param versioned whether there is such an entry and its namespace keeps versions
  /// @param linked the paths of those entries that have a public link
  record Plan(List<Optional<Existing>> existing, boolean versioned, List<String> linked) {}

  /// @param modified milliseconds since the epoch
  /// @param replace the ID of the version that the user agreed to replace, or empty
  record Entry(String path, boolean directory, int size, long modified, String replace) {}

  record Manifest(List<Entry> entries) {}

  /// @param code `CREATED`, `EXISTED` for a directory, or an error code
  record Outcome(String code, String message) {
    static final Outcome CREATED = new Outcome("CREATED", "");
    static final Outcome EXISTED = new Outcome("EXISTED", "");
  }

  /// @param position how many bytes of an incomplete file are stored
  record Progress(long position) {}

  private final TransferMemory memory;
  private final Parallel parallel = new Parallel(THREADS);
  private final Skerry skerry;
  private final FileSystem files;

  UploadRoutes(Skerry skerry, String user) {
    this.memory = TransferMemory.forUploads(user);
    this.skerry = skerry;
    this.files = skerry.files();
  }

  void register(Routes routes) {
    routes.post("/api/files/upload-plan", this::plan);
    routes.post("/api/files/upload", call -> withBody(call, body -> upload(call, body)));
    routes.post("/api/files/upload-batch", call -> withBody(call, body -> batch(call, body)));
    routes.action(
        "/api/files/upload-discard",
        call ->
            files
                .stage(ClusterPath.of(call).text(), call.query("tag"), /* resume= */ true)
                .discard());
  }

  /// Finds conflicts, and lets the browser recognize the files that it need not send again.
  private Plan plan(Call call) throws IOException {
    try (var _ = memory.reserve(THREADS * STREAM_MEMORY_BYTES)) {
      List<Candidate> candidates = bounded(call.json(PlanRequest.class).files());
      List<Optional<Existing>> existing = parallel.map(candidates, this::find);
      Optional<Existing> any = existing.stream().flatMap(Optional::stream).findAny();
      if (any.isEmpty()) {
        return new Plan(existing, false, List.of());
      }
      ClusterPath path = ClusterPath.parse(any.get().status().path());
      return new Plan(
          existing, path.settings(skerry).get(NamespaceSetting.VERSIONS) > 0, linked(existing));
    }
  }

  private List<String> linked(List<Optional<Existing>> existing) throws SkerryException {
    Map<String, Set<String>> byFolder = new HashMap<>();
    List<String> linked = new ArrayList<>();
    for (Existing file : existing.stream().flatMap(Optional::stream).toList()) {
      String path = file.status().path();
      String folder = path.substring(0, path.lastIndexOf('/'));
      if (file.status().isRegular() && !byFolder.containsKey(folder)) {
        byFolder.put(folder, new ClusterStore(skerry).audience(folder).linkedFiles());
      }
      if (byFolder.getOrDefault(folder, Set.of()).contains(path)) {
        linked.add(path);
      }
    }
    return linked;
  }

  /// Leaves it to the upload to report an invalid name or a refusal, which fails only that file.
  private Optional<Existing> find(Candidate candidate) throws IOException {
    Optional<Existing> found = Optional.empty();
    try {
      FileStatus status = files.stat(ClusterPath.parse(candidate.path()).text());
      found = Optional.of(new Existing(status, Optional.empty()));
      return status.isRegular() && status.size() == candidate.size()
          ? Optional.of(digest(status, candidate.offset()))
          : found;
    } catch (SkerryException e) {
      rethrowIfTemporary(e);
      return found;
    } catch (ApiException e) {
      return found;
    }
  }

  private Existing digest(FileStatus file, long offset) throws IOException {
    try (FileReader reader = files.open(PinnedPath.of(file));
        InputStream in = reader.stream(offset, PIECE_BYTES)) {
      MessageDigest sha256 = Sha256.newDigest();
      in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), sha256));
      return new Existing(reader.status(), Optional.of(HexFormat.of().formatHex(sha256.digest())));
    }
  }

  /// Stores the body at `offset` of a file that has `size` bytes; by default it is the whole file.
  /// The `tag` identifies the content, and only requests with the same user, path and tag continue
  /// each other. An empty body thus asks how much is stored.
  ///
  /// @return the status of the file if it is complete, and otherwise its [Progress]
  private Record upload(Call call, InputStream body) throws IOException {
    ClusterPath path = ClusterPath.of(call);
    String tag = call.optionalQuery("tag").orElse("");
    long offset = call.optionalQuery("offset").map(Long::parseLong).orElse(0L);
    long size = call.optionalQuery("size").map(Long::parseLong).orElse(call.length());
    if (offset < 0 || call.length() < 0 || size < offset || call.length() > size - offset) {
      throw ApiException.badRequest("The body must have a length and lie within the file");
    }
    Optional<FileStatus> replaced = findReplaced(path, call.optionalQuery("replace").orElse(""));
    try (var _ = memory.reserve(STREAM_MEMORY_BYTES);
        StagedFile staged = files.stage(path.text(), tag, /* resume= */ true)) {
      try {
        if (call.length() == 0) {
          checkQuota(path, size);
        }
        append(staged, offset, body, !tag.isEmpty());
        if (staged.position() != size) {
          staged.checkpoint();
          return new Progress(staged.position());
        }
        Optional<Instant> mtime =
            call.optionalQuery("modified").map(Long::parseLong).map(Instant::ofEpochMilli);
        return replaced.isPresent()
            ? replace(staged, replaced.get(), keepsLinks(call))
            : staged.publish(attributes(hasDefaultAcl(path.parent()), false, mtime), false);
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.QUOTA_EXCEEDED) {
          staged.discard(); // it would make the quota look full
        }
        throw e;
      }
    }
  }

  /// The parameter `keepLinks` lets the public links of replaced files serve the new content.
  private static boolean keepsLinks(Call call) {
    return call.optionalQuery("keepLinks").filter("true"::equals).isPresent();
  }

  private static FileStatus replace(StagedFile staged, FileStatus old, boolean keepLinks)
      throws SkerryException {
    if (!keepLinks) {
      staged.endLinksOnReplace();
    }
    return staged.replace(old);
  }

  /// Compares only with the whole quota, because the usage includes abandoned uploads, which the
  /// server deletes when it needs their space.
  private void checkQuota(ClusterPath path, long size) throws SkerryException {
    long quota = files.space(path.parent().text()).quotaBytes();
    if (quota > 0 && size > quota) {
      throw SkerryException.of(
          ErrorCode.QUOTA_EXCEEDED, path.text(), "The file is larger than the whole quota");
    }
  }

  /// Appends the part of the body that follows the stored data, if there is no gap between them.
  private static void append(StagedFile staged, long offset, InputStream body, boolean resumable)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long position = offset;
    try {
      for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
        long stored = staged.position() - position;
        if (stored >= 0 && stored < count) {
          staged.write(buffer, (int) stored, count - (int) stored);
        }
        position += count;
      }
    } catch (IOException e) {
      if (resumable && !(e instanceof SkerryException)) {
        staged.checkpoint(); // the browser has disconnected
      }
      throw e;
    }
  }

  /// Returns the file at the path, which must be the version that the user agreed to replace.
  private Optional<FileStatus> findReplaced(ClusterPath target, String version)
      throws SkerryException {
    String path = target.text();
    if (!files.exists(path)) {
      if (version.isEmpty()) {
        return Optional.empty();
      }
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path);
    }
    if (version.isEmpty()) {
      throw SkerryException.of(ErrorCode.ALREADY_EXISTS, path);
    }
    FileStatus status = files.access(path, WRITE);
    if (!status.isRegular()) {
      throw SkerryException.of(
          ErrorCode.IS_A_DIRECTORY, path, "A folder or link has this name; rename it first");
    }
    if (!status.versionId().equals(version)) {
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path);
    }
    return Optional.of(status);
  }

  /// The body is a [Manifest] with the length given by `manifest`, followed by the content of each
  /// file. The parent of each entry must exist. Nothing is stored unless the body is complete.
  private List<Outcome> batch(Call call, InputStream body) throws IOException {
    if (call.length() < 0 || call.length() > MAX_BATCH_BYTES) {
      throw ApiException.badRequest("A batch must have a length of at most 3 MiB");
    }
    int length = (int) call.length();
    try (var _ = memory.reserve(2 * length + STREAM_MEMORY_BYTES)) {
      byte[] manifest = body.readNBytes(Integer.parseInt(call.query("manifest")));
      List<Entry> entries = bounded(JsonCodec.read(manifest, Manifest.class).entries());
      if (entries.stream().anyMatch(it -> it.size() < 0)
          || entries.stream().mapToLong(Entry::size).sum() != length - manifest.length) {
        throw ApiException.badRequest("The length of the batch differs from its manifest");
      }
      List<byte[]> contents = new ArrayList<>();
      for (Entry entry : entries) {
        contents.add(body.readNBytes(entry.size()));
      }
      return store(entries, contents, keepsLinks(call));
    }
  }

  private List<Outcome> store(List<Entry> entries, List<byte[]> contents, boolean keepLinks)
      throws IOException {
    Outcome[] outcomes = new Outcome[entries.size()];
    Map<Integer, NewEntry> created = new LinkedHashMap<>();
    List<Integer> replaced = new ArrayList<>();
    Map<ClusterPath, Boolean> defaultAcls = new HashMap<>();
    for (int i = 0; i < outcomes.length; i++) {
      try {
        if (entries.get(i).replace().isEmpty()) {
          created.put(i, newEntry(entries.get(i), contents.get(i), defaultAcls));
        } else {
          replaced.add(i);
        }
      } catch (SkerryException e) {
        outcomes[i] = failed(e);
      } catch (ApiException e) {
        outcomes[i] = new Outcome("INVALID_ARGUMENT", String.valueOf(e.getMessage()));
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

  private NewEntry newEntry(Entry entry, byte[] content, Map<ClusterPath, Boolean> defaultAcls)
      throws SkerryException {
    ClusterPath path = ClusterPath.parse(entry.path());
    Boolean inherits = defaultAcls.get(path.parent());
    if (inherits == null) {
      inherits = hasDefaultAcl(path.parent());
      defaultAcls.put(path.parent(), inherits);
    }
    return entry.directory()
        ? NewEntry.directory(path.text(), attributes(inherits, true, Optional.empty()))
        : NewEntry.file(
            path.text(),
            ByteBuffer.wrap(content),
            attributes(inherits, false, Optional.of(Instant.ofEpochMilli(entry.modified()))));
  }

  /// An upload merges into an existing directory, but not into a link that may lead anywhere.
  private Outcome notCreated(Entry entry, SkerryException failure) throws SkerryException {
    if (!entry.directory() || TEMPORARY.contains(failure.errorCode())) {
      return failed(failure);
    }
    try {
      return files.stat(entry.path()).isDirectory()
          ? Outcome.EXISTED
          : new Outcome("NOT_A_DIRECTORY", "A file or link has this name; rename it first");
    } catch (SkerryException e) {
      rethrowIfTemporary(e);
      return failed(failure);
    }
  }

  private Outcome replace(Entry entry, byte[] content, boolean keepLinks) throws SkerryException {
    try {
      FileStatus old = findReplaced(ClusterPath.parse(entry.path()), entry.replace()).orElseThrow();
      try (StagedFile staged = files.stage(entry.path(), "", /* resume= */ false)) {
        staged.write(content, 0, content.length);
        replace(staged, old, keepLinks);
      }
      return Outcome.CREATED;
    } catch (SkerryException e) {
      return failed(e);
    }
  }

  private boolean hasDefaultAcl(ClusterPath directory) throws SkerryException {
    return files.attributes().defaultAcl(directory.text()).isPresent();
  }

  /// A default ACL takes the place of the umask 022.
  private static EntryAttributes attributes(
      boolean defaultAcl, boolean directory, Optional<Instant> mtime) {
    int mode = DefaultAcl.creationMode(0644, directory);
    return EntryAttributes.ofMode(defaultAcl ? mode : mode & ~022)
        .withTimes(Optional.empty(), mtime)
        .inheriting();
  }

  private static Outcome failed(SkerryException failure) throws SkerryException {
    rethrowIfTemporary(failure);
    return new Outcome(failure.errorCode().name(), String.valueOf(failure.getMessage()));
  }

  private static void rethrowIfTemporary(SkerryException failure) throws SkerryException {
    if (TEMPORARY.contains(failure.errorCode())) {
      throw failure;
    }
  }

  private static <T> List<T> bounded(List<T> entries) {
    if (entries.size() > MAX_BATCH_ENTRIES) {
      throw ApiException.badRequest("A request is limited to " + MAX_BATCH_ENTRIES + " entries");
    }
    return entries;
  }

  /// Reads the rest of the body after a failure, because a browser that cannot finish sending may
  /// report a network error instead of the response.
  private static <T> T withBody(Call call, Parallel.Function<InputStream, T> handler)
      throws IOException {
    InputStream body = call.body();
    try {
      return handler.apply(body);
    } catch (SkerryException | ApiException e) {
      long start = System.nanoTime();
      boolean more = true;
      while (more && System.nanoTime() - start < DRAIN_TIMEOUT.toNanos()) {
        more = body.skip(BUFFER_BYTES) > 0;
      }
      throw e;
    }
  }
}
