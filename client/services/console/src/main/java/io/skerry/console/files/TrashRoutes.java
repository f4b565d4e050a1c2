package io.skerry.console.files;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.Trash;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.IoFailures;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.tree.TrashTreeRestore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Lists, restores and purges the trash of a namespace.
final class TrashRoutes {
  private static final int MAX_PROBLEMS = 20;

  /// @param retention zero if the trash is disabled
  record Listing(Duration retention, Page<TrashedFile> page) {}

  /// @param target empty for the original location
  record Restore(String namespace, String id, String target) {}

  /// @param withinSeconds restores only what was deleted this recently; 0 for no limit
  record TreeRestore(String path, long withinSeconds) {}

  /// @param problems why entries were not restored; at most [#MAX_PROBLEMS]
  record TreeOutcome(long selected, long restored, List<String> problems) {}

  record Purge(String namespace, String id) {}

  record Empty(String namespace) {}

  private final Skerry skerry;
  private final Trash trash;

  TrashRoutes(Skerry skerry) {
    this.skerry = skerry;
    this.trash = skerry.files().trash();
  }

  void register(Routes routes) {
    routes.get("/api/trash", this::list);
    routes.post("/api/trash/restore", call -> restore(call.json(Restore.class)));
    routes.post("/api/trash/restore-tree", call -> restoreTree(call.json(TreeRestore.class)));
    routes.action("/api/trash/purge", call -> purge(call.json(Purge.class)));
    routes.post(
        "/api/trash/empty",
        call -> Map.of("deleted", trash.empty(root(call.json(Empty.class).namespace()).text())));
  }

  private Listing list(Call call) throws SkerryException {
    ClusterPath root = root(call.query("namespace"));
    long cursor = call.optionalQuery("after").map(Long::parseLong).orElse(Long.MAX_VALUE);
    return new Listing(
        root.settings(skerry).get(NamespaceSetting.TRASH),
        Page.of(olderThan(root, cursor), it -> Long.toString(it.id())));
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
    if (trash.purge(file.namespace(), List.of(file)) == 0) {
      throw SkerryException.of(ErrorCode.PERMISSION_DENIED, file.path());
    }
  }

  private TrashedFile find(String namespace, String id) throws SkerryException {
    long number = Long.parseLong(id);
    return olderThan(root(namespace), number + 1)
        .findFirst()
        .filter(file -> file.id() == number)
        .orElseThrow(
            () ->
                new SkerryException(
                    ErrorCode.NOT_FOUND, "", "This item is no longer in the trash"));
  }

  private Stream<TrashedFile> olderThan(ClusterPath root, long id) throws SkerryException {
    return StreamSupport.stream(trash.list(root.text(), id).spliterator(), false);
  }

  private static ClusterPath root(String namespace) {
    return new ClusterPath(List.of(namespace));
  }
}
