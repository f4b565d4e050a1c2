package io.skerry.console.files;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.Trash;
import io.skerry.client.TrashedFile;
import io.skerry.client.VersionedName;
import io.skerry.client.error.IoFailures;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.tree.DeletedEntries;
import io.skerry.transfer.tree.TrashTreeRestore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists, restores and purges what was deleted from a folder: the entries in the trash, followed by
/// the names that have only file versions left.
final class TrashRoutes {
  private static final int MAX_PROBLEMS = 20;

  /// Starts a cursor that is a position among the versioned names, and not an ID in the trash.
  private static final String VERSIONED = "v";

  /// @param retention zero if the trash is disabled
  /// @param trashed deleted at or below the folder
  /// @param versioned deleted from the folder itself, or renamed
  record Listing(
      Duration retention,
      List<TrashedFile> trashed,
      List<VersionedName> versioned,
      Optional<String> next) {}

  /// @param target empty for the original location
  record Restore(String namespace, String id, String target) {}

  /// @param withinSeconds restores only what was deleted this recently; 0 for no limit
  record TreeRestore(String path, long withinSeconds) {}

  /// @param problems why entries were not restored; at most [#MAX_PROBLEMS]
  record TreeOutcome(long selected, long restored, List<String> problems) {}

  record Purge(String namespace, String id) {}

  record Place(String path) {}

  private final Skerry skerry;
  private final Trash trash;
  private final DeletedEntries deleted;

  TrashRoutes(Skerry skerry) {
    this.skerry = skerry;
    this.deleted = new DeletedEntries(skerry.files());
    this.trash = skerry.files().trash();
  }

  void register(Routes routes) {
    routes.get("/api/trash", this::list);
    routes.post("/api/trash/restore", call -> restore(call.json(Restore.class)));
    routes.post("/api/trash/restore-tree", call -> restoreTree(call.json(TreeRestore.class)));
    routes.action("/api/trash/purge", call -> purge(call.json(Purge.class)));
    routes.post(
        "/api/trash/empty",
        call ->
            Map.of(
                "deleted", deleted.empty(ClusterPath.parse(call.json(Place.class).path()).text())));
    routes.action(
        "/api/trash/purge-versions",
        call -> deleted.purgeVersions(ClusterPath.parse(call.json(Place.class).path()).text()));
  }

  private Listing list(Call call) throws SkerryException {
    ClusterPath folder = ClusterPath.of(call);
    Duration retention = folder.settings(skerry).get(NamespaceSetting.TRASH);
    String after = call.optionalQuery("after").orElse("");
    boolean pastTrash = after.startsWith(VERSIONED);
    long before = after.isEmpty() || pastTrash ? Long.MAX_VALUE : Long.parseLong(after);
    Page<TrashedFile> trashed =
        Page.of(
            pastTrash ? Stream.of() : deleted.olderThan(folder.text(), before),
            it -> Long.toString(it.id()));
    if (trashed.next().isPresent()) {
      return new Listing(retention, trashed.entries(), List.of(), trashed.next());
    }
    var names =
        deleted.versionedNames(
            folder.text(),
            after.isEmpty()
                ? trashed.entries().stream()
                : deleted.olderThan(folder.text(), Long.MAX_VALUE));
    long start = pastTrash ? Long.parseLong(after.substring(VERSIONED.length())) : 0;
    Page<VersionedName> versioned =
        Page.of(names.stream().skip(start), _ -> VERSIONED + (start + Page.SIZE));
    return new Listing(retention, trashed.entries(), versioned.entries(), versioned.next());
  }

  private FileStatus restore(Restore request) throws SkerryException {
    TrashedFile file = find(request.namespace(), request.id());
    return request.target().isEmpty()
        ? trash.restore(file)
        : trash.restore(file, ClusterPath.parse(request.target()).text());
  }

  private TreeOutcome restoreTree(TreeRestore request) throws IOException {
    String path = ClusterPath.parse(request.path()).text();
    Instant now = Instant.now();
    if (request.withinSeconds() < 0 || request.withinSeconds() > now.getEpochSecond()) {
      throw ApiException.badRequest("Period out of range: " + request.withinSeconds());
    }
    List<String> problems = new ArrayList<>();
    TrashTreeRestore.Result result =
        TrashTreeRestore.run(
            trash,
            path,
            request.withinSeconds() == 0 ? Instant.MIN : now.minusSeconds(request.withinSeconds()),
            (_, cause) -> {
              if (problems.size() < MAX_PROBLEMS) {
                problems.add(IoFailures.describe(cause));
              }
            });
    if (result.selected() == 0) {
      throw SkerryException.of(
          ErrorCode.NOT_FOUND, path, "nothing in the trash that you may restore");
    }
    return new TreeOutcome(result.selected(), result.restored(), problems);
  }

  private void purge(Purge request) throws SkerryException {
    TrashedFile file = find(request.namespace(), request.id());
    if (deleted.purge(List.of(file)) == 0) {
      throw SkerryException.of(ErrorCode.PERMISSION_DENIED, file.path());
    }
  }

  private TrashedFile find(String namespace, String id) throws SkerryException {
    return deleted.find(new ClusterPath(List.of(namespace)).namespace(), Long.parseLong(id));
  }
}
