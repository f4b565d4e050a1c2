package io.skerry.client;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Expands symbolic links as the server does: they never leave their namespace.
final class LinkExpansion {
  private static final int MAX_LINKS = 40;

  private LinkExpansion() {}

  static String expand(FileSystem files, String path) throws SkerryException {
    files.stat(path, LinkPolicy.FOLLOW); // the server rejects what cannot be followed
    Deque<String> remaining = new ArrayDeque<>(List.of(path.split("/", -1)));
    String current = "";
    int links = 0;
    while (!remaining.isEmpty()) {
      String name = remaining.remove();
      if (name.equals("..")) {
        int slash = current.lastIndexOf('/');
        current = slash > 0 ? current.substring(0, slash) : current;
      } else if (!name.isEmpty() && !name.equals(".")) {
        Optional<String> target = files.stat(current + '/' + name).linkTarget();
        if (target.isEmpty()) {
          current += '/' + name;
        } else if (++links > MAX_LINKS) {
          throw SkerryException.of(ErrorCode.SYMBOLIC_LINK_LOOP, path);
        } else {
          current = target.get().startsWith("/") ? "" : current;
          String[] names = target.get().split("/", -1);
          for (int i = names.length - 1; i >= 0; i--) {
            remaining.addFirst(names[i]);
          }
        }
      }
    }
    return current.isEmpty() ? "/" : current;
  }
}
