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
        return LinkPolicy.KEEP;
      }
    }
    return LinkPolicy.FOLLOW;
  }

  /// Validated open options.
  ///
  /// @param create create the file if it does not exist
  /// @param createNew create the file, failing if it exists
  /// @param sync make every write durable before it returns
  record Opening(
      boolean read,
      boolean write,
      boolean append,
      boolean truncate,
      boolean create,
      boolean fresh,
      boolean synced,
      boolean deleteOnClose,
      LinkPolicy links) {

    static Opening of(Collection<? extends OpenOption> options) {
      Set<OpenOption> asked = new HashSet<>();
      for (OpenOption option : options) {
        if (!(option instanceof StandardOpenOption) && !(option instanceof LinkOption)) {
          throw new UnsupportedOperationException(
              Objects.requireNonNull(option) + " is not supported");
        }
        asked.add(option);
      }
      boolean append = asked.contains(StandardOpenOption.APPEND);
      boolean write = append || asked.contains(StandardOpenOption.WRITE);
      boolean read = !write || asked.contains(StandardOpenOption.READ);
      boolean truncate = write && asked.contains(StandardOpenOption.TRUNCATE_EXISTING);
      if (append && read) {
        throw new IllegalArgumentException("READ + APPEND not allowed");
      }
      if (append && truncate) {
        throw new IllegalArgumentException("APPEND + TRUNCATE_EXISTING not allowed");
      }
      boolean synced =
          asked.contains(StandardOpenOption.SYNC) || asked.contains(StandardOpenOption.DSYNC);
      boolean keep =
          asked.contains(LinkOption.NOFOLLOW_LINKS)
              || asked.contains(StandardOpenOption.DELETE_ON_CLOSE);
      return new Opening(
          read,
          write,
          append,
          truncate,
          write && asked.contains(StandardOpenOption.CREATE),
          write && asked.contains(StandardOpenOption.CREATE_NEW),
          synced,
          asked.contains(StandardOpenOption.DELETE_ON_CLOSE),
          keep ? LinkPolicy.KEEP : LinkPolicy.FOLLOW);
    }
  }

  /// Validated copy or move options.
  record Copying(boolean replace, boolean attributes, boolean atomic, LinkPolicy links) {
    static Copying of(CopyOption... options) {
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
          links = LinkPolicy.KEEP;
        } else {
          throw new UnsupportedOperationException(option + " is not supported");
        }
      }
      return new Copying(replace, attributes, atomic, links);
    }
  }

  /// Returns the permission bits requested for a new file, if any.
  static OptionalInt mode(FileAttribute<?>... attributes) {
    OptionalInt mode = OptionalInt.empty();
    for (FileAttribute<?> attribute : attributes) {
      if (!attribute.name().equals("posix:permissions")
          || !(attribute.value() instanceof Set<?> wanted)) {
        throw new UnsupportedOperationException(
            "'" + attribute.name() + "' not supported as initial attribute");
      }
      Set<PosixFilePermission> bits = new HashSet<>();
      for (Object bit : wanted) {
        bits.add((PosixFilePermission) Objects.requireNonNull(bit));
      }
      mode = OptionalInt.of(Modes.bits(bits));
    }
    return mode;
  }
}
