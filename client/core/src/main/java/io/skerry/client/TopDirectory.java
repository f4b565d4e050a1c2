package io.skerry.client;

import io.skerry.client.metadata.AdminCalls;
import io.skerry.client.metadata.NamespaceCalls;
import io.skerry.client.metadata.NamespaceCalls.Page;
import io.skerry.client.metadata.RemotePath;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/// "/", which no server has: it is made of the namespaces.
record TopDirectory(NamespaceCalls names, AdminCalls admin) {
  FileStatus stat() throws SkerryException {
    return names.top(admin.policies().namespaces().size());
  }

  /// Pages of this directory and of all below.
  TreeWalk.Pages pages(boolean located) {
    return (path, after) -> {
      RemotePath directory = RemotePath.parse(path);
      if (directory.isTop()) {
        return new Page(list().toList(), false, "");
      }
      return located ? names.located(directory, after) : names.list(directory, after);
    };
  }

  /// The namespaces that the caller may enter.
  DirectoryListing list() throws SkerryException {
    List<FileStatus> roots = new ArrayList<>();
    for (NamespaceStatus namespace : admin.policies().namespaces()) {
      try {
        roots.add(names.stat(new RemotePath(namespace.name(), List.of())));
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
          throw e;
        }
      }
    }
    return new DirectoryListing(
        new Page(roots, false, ""), after -> new Page(List.of(), false, after));
  }
}
