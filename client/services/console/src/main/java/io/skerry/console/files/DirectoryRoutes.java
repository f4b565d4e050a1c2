package io.skerry.console.files;

import io.skerry.client.DeletionPlan;
import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.ErrorCode;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Lists, creates, renames and deletes directory entries. A change names the inode that the user
/// saw, and fails if another has taken its place.
final class DirectoryRoutes {
  private static final int DIRECTORY_MODE = 0777;
  private static final int UMASK = 022;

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
    routes.get("/api/files/roots", _ -> files.list("/").toList());
    routes.get(
        "/api/files/stat", call -> files.stat(ClusterPath.of(call).text(), LinkPolicy.FOLLOW));
    routes.get("/api/files/list", this::list);
    routes.action("/api/files/mkdir", call -> create(call.json(NewDirectory.class)));
    routes.action("/api/files/rename", call -> rename(call.json(Rename.class)));
    routes.get(
        "/api/files/deletion-plan", call -> DeletionPlan.of(skerry, ClusterPath.of(call).text()));
    routes.action("/api/files/delete", call -> delete(call.json(Deletion.class)));
  }

  private Page<FileStatus> list(Call call) throws SkerryException {
    ClusterPath directory = ClusterPath.of(call);
    String prefix = call.optionalQuery("prefix").orElse("");
    // The lowest valid name with the prefix.
    String first = prefix.equals(".") || prefix.equals("..") ? prefix + '\1' : prefix;
    String after = call.optionalQuery("after").orElse(first);
    DirectoryListing listing = files.list(directory.text(), after, Page.FETCH_SIZE);
    Stream<FileStatus> entries = StreamSupport.stream(listing.spliterator(), false);
    if (call.optionalQuery("after").isEmpty() && !first.isEmpty()) {
      String exact = directory.child(first).text();
      if (files.exists(exact)) {
        entries = Stream.concat(Stream.of(files.stat(exact)), entries);
      }
    }
    return Page.of(entries.takeWhile(it -> it.name().startsWith(prefix)), FileStatus::name);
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
      throw changed(path, "its hard links or the trash setting have changed");
    }
    files.deleteTree(pinned);
  }

  /// The pin makes the check atomic; the comparison only gives a clearer message.
  private String pin(ClusterPath path, String inode) throws SkerryException {
    long current = files.stat(path.text()).inode();
    if (!Long.toString(current).equals(inode)) {
      throw changed(path, "another entry has taken this name");
    }
    return PinnedPath.of(path.text(), current);
  }

  private static SkerryException changed(ClusterPath path, String reason) {
    return SkerryException.of(
        ErrorCode.VERSION_CONFLICT, path.text(), reason + "; refresh the page and try again");
  }
}
