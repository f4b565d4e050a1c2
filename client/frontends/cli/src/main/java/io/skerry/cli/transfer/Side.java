package io.skerry.cli.transfer;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.Skerry;
import io.skerry.proto.types.OperatingSystem;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.local.LocalStore;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Predicate;

/// The source or the target side of a transfer, and how its operands are interpreted.
sealed interface Side {
  /// An operand whose trailing slash, `.` or `..` has been looked up.
  ///
  /// @param name the last component as typed
  /// @param descriptor the open file descriptor that the operand stands for, if any
  record Operand(String path, String name, boolean trailingSlash, OptionalInt descriptor) {
    /// Returns whether the operand has no name to take into a directory, as with `dir/.`.
    boolean meansContents() {
      return name.isEmpty() || name.equals(".") || name.equals("..");
    }
  }

  Store store();

  /// Passes on the paths that a source argument stands for, until `consumer` returns false.
  void expand(String argument, Predicate<String> consumer) throws IOException;

  Operand resolve(String argument) throws IOException;

  /// Returns the path of an existing file without symbolic links.
  String realPath(String path) throws IOException;

  int callerUid() throws IOException;

  /// The files of this machine.
  ///
  /// @param dash the file descriptor that `-` stands for
  record Local(LocalStore store, CommandContext context, int dash) implements Side {
    private static final int MAX_LINKS = 40;

    @Override
    public void expand(String argument, Predicate<String> consumer) throws IOException {
      List<String> paths =
          OperatingSystem.current() == OperatingSystem.WINDOWS
              ? Wildcards.expand(context, argument)
              : List.of(argument);
      boolean _ = paths.stream().allMatch(consumer);
    }

    @Override
    public Operand resolve(String argument) throws IOException {
      if (argument.equals("-")) {
        return new Operand(argument, "", false, OptionalInt.of(dash));
      }
      Path path = context.localPath(argument);
      String name = Objects.toString(path.getFileName(), "");
      boolean slash = context.endsWithSeparator(argument);
      if (name.equals(".")
          || name.equals("..")
          || (slash && Files.exists(path, LinkOption.NOFOLLOW_LINKS))) {
        path = path.toRealPath();
        if (!Files.isDirectory(path)) {
          throw new NotDirectoryException(argument);
        }
      }
      return new Operand(LocalStore.textOf(path), name, slash, descriptor(path));
    }

    /// Recognizes `/dev/stdin`, `/dev/fd/63` and other links into this process's descriptor table.
    static OptionalInt descriptor(Path start) throws IOException {
      Path table =
          Path.of(OperatingSystem.current() == OperatingSystem.LINUX ? "/proc/self/fd" : "/dev/fd");
      Path path = start;
      for (int i = 0; i < MAX_LINKS && !Files.isDirectory(path); i++) {
        String name = String.valueOf(path.getFileName());
        // On macOS, the entries of the table are not links.
        if (name.matches("[0-9]{1,9}")
            && Files.exists(path, LinkOption.NOFOLLOW_LINKS)
            && Files.isDirectory(table)
            && Files.isSameFile(Objects.requireNonNull(path.getParent()), table)) {
          return OptionalInt.of(Integer.parseInt(name));
        }
        if (!Files.isSymbolicLink(path)) {
          break;
        }
        path = path.resolveSibling(Files.readSymbolicLink(path));
      }
      return OptionalInt.empty();
    }

    @Override
    public String realPath(String path) throws IOException {
      return LocalStore.textOf(Path.of(path).toRealPath());
    }

    @Override
    public int callerUid() throws IOException {
      return store.currentUid();
    }
  }

  /// The files of a cluster.
  record Cluster(ClusterStore store, Skerry client) implements Side {
    @Override
    public void expand(String argument, Predicate<String> consumer) throws IOException {
      Operands.glob(
          client.files(),
          RemotePath.parse(argument),
          match -> consumer.test(match.path() + (match.trailingSlash() ? "/" : "")));
    }

    @Override
    public Operand resolve(String argument) throws IOException {
      RemotePath path = Operands.resolve(client.files(), RemotePath.parse(argument));
      if (path.isRoot()) {
        throw CommandException.of(argument + ": specify a namespace, for example /demo");
      }
      return new Operand(path.path(), path.name(), path.trailingSlash(), OptionalInt.empty());
    }

    @Override
    public String realPath(String path) throws IOException {
      return Operands.realPath(client.files(), path);
    }

    @Override
    public int callerUid() throws IOException {
      return client.cluster().whoAmI().uid();
    }
  }
}
