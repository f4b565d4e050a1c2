package io.skerry.console.files;

import io.skerry.client.DefaultAcl;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Download;
import io.skerry.console.http.Routes;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// Streams uploads and downloads. An upload is staged, and is published only when it is complete.
final class TransferRoutes {
  private static final int MAX_UPLOADS = 8;
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int FILE_MODE = 0644;
  private static final int WRITE = 2;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  /// @param existing the file that the upload would replace
  /// @param versioned whether there is one and its namespace keeps versions
  record UploadPlan(Optional<FileStatus> existing, boolean versioned) {}

  private final Semaphore uploads = new Semaphore(MAX_UPLOADS);
  private final Skerry skerry;
  private final FileSystem files;

  TransferRoutes(Skerry skerry) {
    this.skerry = skerry;
    this.files = skerry.files();
  }

  void register(Routes routes) {
    routes.get("/api/files/upload-plan", call -> plan(ClusterPath.of(call)));
    routes.post("/api/files/upload", this::upload);
    routes.download("/api/files/download", this::download);
  }

  private UploadPlan plan(ClusterPath path) throws SkerryException {
    Optional<FileStatus> existing = findReplaceable(path.text());
    if (existing.isEmpty()) {
      files.access(path.parent().text(), WRITE);
    }
    return new UploadPlan(
        existing, existing.isPresent() && path.settings(skerry).get(NamespaceSetting.VERSIONS) > 0);
  }

  private Optional<FileStatus> findReplaceable(String path) throws SkerryException {
    if (!files.exists(path)) {
      return Optional.empty();
    }
    FileStatus status = files.access(path, WRITE);
    if (!status.isRegular()) {
      throw SkerryException.of(
          ErrorCode.ALREADY_EXISTS,
          path,
          "exists and is not a regular file; rename or delete it first");
    }
    return Optional.of(status);
  }

  private FileStatus upload(Call call) throws IOException {
    InputStream body = call.body();
    try {
      if (!uploads.tryAcquire()) {
        throw new SkerryException(
            ErrorCode.BUSY, "", "Too many uploads are in progress; try again");
      }
      try {
        return store(ClusterPath.of(call), call.optionalQuery("replace"), body);
      } finally {
        uploads.release();
      }
    } catch (SkerryException e) {
      drain(body);
      throw e;
    }
  }

  /// @param replace the ID of the version that the user agreed to replace
  /// @param body fails unless the request is complete
  private FileStatus store(ClusterPath target, Optional<String> replace, InputStream body)
      throws IOException {
    String path = target.text();
    Optional<FileStatus> existing = findReplaceable(path);
    if (!existing.map(FileStatus::versionId).equals(replace)) {
      throw SkerryException.of(
          replace.isEmpty() ? ErrorCode.ALREADY_EXISTS : ErrorCode.VERSION_CONFLICT, path);
    }
    try (StagedFile staged = files.stage(path, "", /* resume= */ false)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
        staged.write(buffer, 0, count);
      }
      return existing.isPresent()
          ? staged.replace(existing.get())
          : staged.publish(
              EntryAttributes.ofMode(modeIn(target.parent())).inheriting(), /* replace= */ false);
    }
  }

  private int modeIn(ClusterPath directory) throws SkerryException {
    return files.attributes().defaultAcl(directory.text()).isPresent()
        ? DefaultAcl.creationMode(FILE_MODE, /* directory= */ false)
        : FILE_MODE;
  }

  /// A browser that cannot finish sending may report a network error instead of the response.
  private static void drain(InputStream body) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long start = System.nanoTime();
    while (System.nanoTime() - start < DRAIN_TIMEOUT.toNanos()) {
      if (body.read(buffer) < 0) {
        return;
      }
    }
  }

  private Download download(Call call) throws SkerryException {
    ClusterPath path = ClusterPath.of(call);
    Optional<String> version = call.optionalQuery("version");
    path.open(files, version).close(); // the page can explain a refusal; a download cannot
    return new Download(
        path.names().getLast(),
        target -> {
          try (FileReader reader = path.open(files, version);
              InputStream in = reader.stream()) {
            OutputStream out = target.open(reader.size());
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
              out.write(buffer, 0, count);
            }
          }
        });
  }
}
