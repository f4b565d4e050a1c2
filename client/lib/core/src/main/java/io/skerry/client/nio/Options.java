package io.skerry.client.nio;

import io.skerry.client.LinkPolicy;
import java.nio.file.CopyOption;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collection;
import java.util.HashSet;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;

/// Parses and validates open options, copy options and initial file attributes.
final class Options {
  private Options() {}

  static LinkPolicy links(LinkOption... options) {
    for (LinkOption option : options) {
      if (Objects.requireNonNull(option) == LinkOption.NOFOLLOW_LINKS) {
        return LinkPolicy.NO_FOLLOW;
      }
    }
    return LinkPolicy.FOLLOW;
  }

  /// Validated open options.
  ///
  /// @param create create the file if it does not exist
  /// @param createNew create the file, failing if it exists
  /// @param sync make every write durable before it returns
  record OpenOptions(
      boolean read,
      boolean write,
      boolean append,
      boolean truncate,
      boolean create,
      boolean createNew,
      boolean sync,
      boolean deleteOnClose,
      LinkPolicy links) {

    static OpenOptions of(Collection<? extends OpenOption> options) {
      Set<OpenOption> requested = new HashSet<>();
      for (OpenOption option : options) {
        if (!(option instanceof StandardOpenOption) && !(option instanceof LinkOption)) {
          throw new UnsupportedOperationException(
              Objects.requireNonNull(option) + " is not supported");
        }
        requested.add(option);
      }
      boolean append = requested.contains(StandardOpenOption.APPEND);
      boolean write = append || requested.contains(StandardOpenOption.WRITE);
      boolean read = !write || requested.contains(StandardOpenOption.READ);
      boolean truncate = write && requested.contains(StandardOpenOption.TRUNCATE_EXISTING);
      if (append && read) {
        throw new IllegalArgumentException("READ + APPEND not allowed");
      }
      if (append && truncate) {
        throw new IllegalArgumentException("APPEND + TRUNCATE_EXISTING not allowed");
      }
      boolean sync =
          requested.contains(StandardOpenOption.SYNC)
              || requested.contains(StandardOpenOption.DSYNC);
      boolean noFollow =
          requested.contains(LinkOption.NOFOLLOW_LINKS)
              || requested.contains(StandardOpenOption.DELETE_ON_CLOSE);
      return new OpenOptions(
          read,
          write,
          append,
          truncate,
          write && requested.contains(StandardOpenOption.CREATE),
          write && requested.contains(StandardOpenOption.CREATE_NEW),
          sync,
          requested.contains(StandardOpenOption.DELETE_ON_CLOSE),
          noFollow ? LinkPolicy.NO_FOLLOW : LinkPolicy.FOLLOW);
    }
  }

  /// Validated copy or move options.
  record CopyOptions(boolean replace, boolean attributes, boolean atomic, LinkPolicy links) {
    static CopyOptions of(CopyOption... options) {
      boolean replace = false;
      boolean attributes = false;
      boolean atomic = false;
      LinkPolicy links = LinkPolicy.FOLLOW;
      for (CopyOption option : options) {
        Objects.requireNonNull(option);
        if (option == StandardCopyOption.REPLACE_EXISTING) {
          replace = true;
        } else if (option == StandardCopyOption.COPY_ATTRIBUTES) {
          attributes = true;
        } else if (option == StandardCopyOption.ATOMIC_MOVE) {
          atomic = true;
        } else if (option == LinkOption.NOFOLLOW_LINKS) {
          links = LinkPolicy.NO_FOLLOW;
        } else {
          throw new UnsupportedOperationException(option + " is not supported");
        }
      }
      return new CopyOptions(replace, attributes, atomic, links);
    }
  }

  /// Returns the permission bits requested for a new file, if any.
  static OptionalInt mode(FileAttribute<?>... attributes) {
    OptionalInt mode = OptionalInt.empty();
    for (FileAttribute<?> attribute : attributes) {
      if (!attribute.name().equals("posix:permissions")
          || !(attribute.value() instanceof Set<?> permissions)) {
        throw new UnsupportedOperationException(
            "'" + attribute.name() + "' not supported as initial attribute");
      }
      Set<PosixFilePermission> bits = new HashSet<>();
      for (Object bit : permissions) {
        bits.add((PosixFilePermission) Objects.requireNonNull(bit));
      }
      mode = OptionalInt.of(Modes.bits(bits));
    }
    return mode;
  }
}
