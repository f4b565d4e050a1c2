package io.skerry.console.files;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Download;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.VersionDiff;
import io.skerry.transfer.VersionDiff.Kind;
import io.skerry.transfer.archive.TreeArchive;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Downloads, archives and previews. These endpoints need only read access to the paths that they
/// name, and history only if a request names a `version`. Thread-safe.
public final class DownloadRoutes {
  private static final int BUFFER_BYTES = 64 << 10;

  /// Includes what the library fetches for a stream when its own budget is used up.
  private static final int STREAM_MEMORY_BYTES = 512 << 10;

  private static final int ARCHIVE_MEMORY_BYTES = 2 << 20;
  private static final int EXCERPT_MEMORY_BYTES = 2 << 20;
  private static final int MAX_MEDIA_BYTES = 64 << 20;

  /// Bounds the selection that a ticket holds until it is used, in characters.
  private static final int MAX_SELECTION_CHARS = 256 << 10;

  private static final int STRING_OVERHEAD_CHARS = 24;
  private static final int READ = 4;

  /// By extension. A PDF has no type, because the page's own viewer reads it as bytes.
  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "avif", "image/avif",
          "bmp", "image/bmp",
          "gif", "image/gif",
          "ico", "image/x-icon",
          "jpeg", "image/jpeg",
          "jpg", "image/jpeg",
          "pdf", Download.UNTYPED,
          "png", "image/png",
          "svg", "image/svg+xml",
          "webp", "image/webp");

  record Selection(List<String> paths) {}

  private final TransferMemory memory;
  private final FileSystem files;
  private final int maxSelectionChars;

  DownloadRoutes(FileSystem files, String user) {
    this(files, MAX_SELECTION_CHARS, TransferMemory.forDownloads(user));
  }

  /// @param maxSelectionChars lower for anonymous callers
  DownloadRoutes(FileSystem files, int maxSelectionChars, TransferMemory memory) {
    this.memory = memory;
    this.files = files;
    this.maxSelectionChars = maxSelectionChars;
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.download("/api/files/download", call -> file(call, Download.UNTYPED, Long.MAX_VALUE));
    routes.download("/api/files/media", call -> file(call, mediaType(call), MAX_MEDIA_BYTES));
    routes.download("/api/files/zip", call -> zip(call.json(Selection.class)));
    routes.get("/api/files/preview", this::preview);
  }

  private static String mediaType(Call call) {
    String name = ClusterPath.of(call).names().getLast().toLowerCase(Locale.ROOT);
    return Optional.ofNullable(MEDIA_TYPES.get(name.substring(name.lastIndexOf('.') + 1)))
        .orElseThrow(() -> ApiException.badRequest("This file is neither an image nor a PDF"));
  }

  private Download file(Call call, String type, long maxBytes) throws SkerryException {
    ClusterPath path = ClusterPath.of(call);
    Optional<String> version = call.optionalQuery("version");
    open(path, version, maxBytes).close(); // the page can explain a refusal; a download cannot
    return new Download(
        path.names().getLast(),
        type,
        target -> {
          try (var _ = memory.reserve(STREAM_MEMORY_BYTES);
              FileReader reader = open(path, version, maxBytes);
              InputStream in = reader.stream()) {
            OutputStream out = target.open(reader.size());
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
              out.write(buffer, 0, count);
            }
          }
        });
  }

  private FileReader open(ClusterPath path, Optional<String> version, long maxBytes)
      throws SkerryException {
    FileReader reader = path.open(files, version);
    if (reader.size() > maxBytes) {
      reader.close();
      throw new SkerryException(
          ErrorCode.FILE_TOO_LARGE,
          path.text(),
          "Files over %d MiB have no preview. Download the file instead."
              .formatted(maxBytes >> 20));
    }
    return reader;
  }

  /// Paths in the archive start below the deepest directory that contains the whole selection.
  private Download zip(Selection selection) throws SkerryException {
    List<ClusterPath> paths = outermost(selection.paths());
    ClusterPath directory = commonParent(paths);
    int depth = directory.names().size();
    String prefix = depth == 0 ? "" : directory.text();
    List<String> relative =
        paths.stream().map(path -> path.text().substring(prefix.length() + 1)).toList();
    if (relative.stream().mapToInt(it -> it.length() + STRING_OVERHEAD_CHARS).sum()
        > maxSelectionChars) {
      throw ApiException.badRequest("Too many items are selected; download their folder instead");
    }
    if (paths.size() == 1) { // a refusal is clearer than an archive with nothing but a report
      String path = paths.getFirst().text();
      files.access(files.stat(path).isSymbolicLink() ? files.realPath(path) : path, READ);
    }
    List<String> named = (paths.size() == 1 ? paths.getFirst() : directory).names();
    return new Download(
        (named.isEmpty() ? "files" : named.getLast()) + ".zip",
        target -> {
          try (var _ = memory.reserve(ARCHIVE_MEMORY_BYTES)) {
            TreeArchive.write(files, prefix, relative, target.open(-1));
          }
        });
  }

  /// Removes duplicates, and the paths that are inside another.
  private static List<ClusterPath> outermost(List<String> texts) {
    if (texts.isEmpty()) {
      throw ApiException.badRequest("Select at least one file or folder");
    }
    List<ClusterPath> paths = new ArrayList<>();
    // With the slash, the paths inside a directory follow it immediately.
    for (String text : texts.stream().sorted(Comparator.comparing(it -> it + "/")).toList()) {
      if (paths.isEmpty() || !(text + "/").startsWith(paths.getLast().text() + "/")) {
        paths.add(ClusterPath.parse(text));
      }
    }
    return paths;
  }

  private static ClusterPath commonParent(List<ClusterPath> sorted) {
    List<String> first = sorted.getFirst().parent().names();
    List<String> last = sorted.getLast().parent().names();
    int depth = Arrays.mismatch(first.toArray(), last.toArray());
    return new ClusterPath(depth < 0 ? first : first.subList(0, depth));
  }

  private Excerpt preview(Call call) throws IOException {
    try (var _ = memory.reserve(EXCERPT_MEMORY_BYTES);
        FileReader reader = ClusterPath.of(call).open(files, call.optionalQuery("version"));
        InputStream in = reader.stream(0, Excerpt.MAX_BYTES + 1)) {
      byte[] data = in.readAllBytes();
      return VersionDiff.isBinary(data)
          ? new Excerpt(Kind.BINARY, "", false)
          : Excerpt.of(Kind.TEXT, data);
    }
  }
}
