package io.skerry.console.files;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.stream.StreamSupport;

/// The endpoints for the visitors of one share link. They show neither the target's location nor
/// owners and permissions. Thread-safe.
public final class VisitorRoutes {
  /// The page downloads one file or folder at a time.
  private static final int MAX_SELECTION_CHARS = 1_024;

  record Entry(String name, FileType type, long size, Instant mtime) {
    static Entry of(FileStatus status) {
      return new Entry(status.name(), status.type(), status.size(), status.mtime());
    }
  }

  /// @param root the path of the link's target
  /// @param entry the requested file or directory
  record View(String root, Instant expires, Entry entry) {}

  private final ConsoleGateway.OpenLink link;
  private final FileSystem files;

  public VisitorRoutes(ConsoleGateway.OpenLink link) {
    this.link = link;
    this.files = link.client().files();
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/visit", this::view);
    routes.get("/api/visit/list", this::list);
    new DownloadRoutes(files, MAX_SELECTION_CHARS, TransferMemory.forVisitors()).register(routes);
  }

  private View view(Call call) throws SkerryException {
    ClusterPath path = ClusterPath.parse(call.optionalQuery("path").orElse(link.path()));
    return new View(link.path(), link.expires(), Entry.of(files.stat(path.text())));
  }

  private Page<Entry> list(Call call) throws SkerryException {
    DirectoryListing listing =
        files.list(
            ClusterPath.of(call).text(), call.optionalQuery("after").orElse(""), Page.FETCH_SIZE);
    return Page.of(
        StreamSupport.stream(listing.spliterator(), false)
            .filter(it -> it.isDirectory() || it.isRegular())
            .map(Entry::of),
        Entry::name);
  }
}
