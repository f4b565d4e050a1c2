package io.skerry.console.files;

import io.skerry.client.DeletionPlan;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.SearchPage;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;

/// Lists, searches, creates, renames and deletes directory entries. A change names the inode that
/// the user saw, and fails if another has taken its place.
final class DirectoryRoutes {
  private static final int DIRECTORY_MODE = 0777;
  private static final int UMASK = 022;

  /// @param after empty to start
  record Search(String path, String text, String after) {}

  record NewDirectory(String parent, String name) {}

  record Rename(String path, String inode, String name) {}

  /// @param effect what the user agreed to
  record Deletion(String path, String inode, DeletionPlan.Effect effect) {}

  private final Skerry skerry;
  private final FileSystem files;

  DirectoryRoutes(Skerry skerry) {
    this.skerry = skerry;
    this.files = skerry.files();
  }

  void register(Routes routes) {
    routes.get(
        "/api/files/stat", call -> files.stat(ClusterPath.of(call).text(), LinkPolicy.FOLLOW));
    routes.get("/api/files/list", this::list);
    routes.post("/api/files/search", call -> search(call.json(Search.class)));
    routes.action("/api/files/mkdir", call -> create(call.json(NewDirectory.class)));
    routes.action("/api/files/rename", call -> rename(call.json(Rename.class)));
    routes.get(
        "/api/files/deletion-plan", call -> DeletionPlan.of(skerry, ClusterPath.of(call).text()));
    routes.action("/api/files/delete", call -> delete(call.json(Deletion.class)));
  }

  private SortedListing.Result list(Call call) throws SkerryException {
    return SortedListing.read(
        files,
        ClusterPath.of(call).text(),
        call.optionalQuery("sort"),
        call.optionalQuery("after").orElse(""));
  }

  private SearchPage search(Search request) throws SkerryException {
    return files.search(ClusterPath.parse(request.path()).text(), request.text(), request.after());
  }

  private void create(NewDirectory request) throws SkerryException {
    files.createDirectory(
        ClusterPath.parse(request.parent()).child(request.name()).text(), DIRECTORY_MODE, UMASK);
  }

  private void rename(Rename request) throws SkerryException {
    ClusterPath source = ClusterPath.parse(request.path());
    files.rename(
        pin(source, request.inode()),
        source.parent().child(request.name()).text(),
        /* replace= */ false);
  }

  private void delete(Deletion request) throws SkerryException {
    ClusterPath path = ClusterPath.parse(request.path());
    String pinned = pin(path, request.inode());
    if (DeletionPlan.of(skerry, path.text()).effect() != request.effect()) {
      throw ClusterPath.changed(path.text(), "its hard links or the trash setting have changed");
    }
    files.deleteTree(pinned);
  }

  /// The pin makes the check atomic; the comparison only gives a clearer message.
  private String pin(ClusterPath path, String inode) throws SkerryException {
    return PinnedPath.of(path.text(), path.requireInode(files, inode).inode());
  }
}
