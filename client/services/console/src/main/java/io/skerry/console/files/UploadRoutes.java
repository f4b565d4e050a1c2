package io.skerry.console.files;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.JsonCodec;
import io.skerry.console.http.Routes;
import io.skerry.proto.parallel.Parallel;
import io.skerry.transfer.upload.BatchUpload;
import io.skerry.transfer.upload.BatchUpload.Entry;
import io.skerry.transfer.upload.BatchUpload.Outcome;
import io.skerry.transfer.upload.PieceUpload;
import io.skerry.transfer.upload.UploadPlanner;
import io.skerry.transfer.upload.UploadPlanner.Candidate;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The routes for uploads: large files arrive in pieces, and small files and folders in batches.
/// Thread-safe.
final class UploadRoutes {

  private static final int MAX_BATCH_ENTRIES = 256;
  private static final int MAX_BATCH_BYTES = 3 << 20;
  private static final int BUFFER_BYTES = 64 << 10;

  /// Includes the frame that the library buffers for a writer when its own budget is used up.
  private static final int STREAM_MEMORY_BYTES = 1 << 20;

  private static final int THREADS = 4;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  record PlanRequest(List<Candidate> files) {}

  record Manifest(List<Entry> entries) {}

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

  private UploadPlanner.Plan plan(Call call) throws IOException {
    try (var _ = memory.reserve(THREADS * STREAM_MEMORY_BYTES)) {
      return new UploadPlanner(skerry, parallel)
          .plan(bounded(call.json(PlanRequest.class).files()));
    }
  }

  /// Stores the body at `offset` of a file that has `size` bytes; by default it is the whole file.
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
    var target =
        new PieceUpload.Target(
            path.text(),
            tag,
            size,
            call.optionalQuery("modified").map(Long::parseLong).map(Instant::ofEpochMilli),
            call.optionalQuery("replace").orElse(""),
            keepsLinks(call));
    try (var _ = memory.reserve(STREAM_MEMORY_BYTES)) {
      PieceUpload.Result result = new PieceUpload(files).store(target, offset, call.length(), body);
      return result.file().isPresent() ? result.file().get() : new Progress(result.position());
    }
  }

  /// The parameter `keepLinks` lets the public links of replaced files serve the new content.
  private static boolean keepsLinks(Call call) {
    return call.optionalQuery("keepLinks").filter("true"::equals).isPresent();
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
      return new BatchUpload(files, parallel).store(entries, contents, keepsLinks(call));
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
