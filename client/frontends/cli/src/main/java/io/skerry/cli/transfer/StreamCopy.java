package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Terminal;
import io.skerry.cli.shell.UnixMode;
import io.skerry.cli.transfer.Side.Operand;
import io.skerry.client.DefaultAcl;
import io.skerry.client.EntryAttributes;
import io.skerry.client.Restrictions;
import io.skerry.client.Skerry;
import io.skerry.client.Umask;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.local.LocalStore;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.PendingFile;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/// Copies between a cluster file and a pipe, device or open file descriptor.
record StreamCopy(
    Skerry client, TransferOptions options, TransferReport report, Transfer transfer) {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int DEFAULT_MODE = 0644;

  /// Ctrl-C also ends the program that feeds a pipe, and the end of the input can arrive before the
  /// signal has been handled.
  private static final Duration SIGNAL_DELAY = Duration.ofMillis(200);

  /// Stores everything that can be read from `source` as a regular file.
  void upload(Operand source, Store store, Location target) throws IOException {
    Optional<Entry> existing = store.find(target);
    if (existing.isPresent() && options.noClobber) {
      report.skipped(target.path());
      return;
    }
    if (existing.filter(entry -> entry.isDirectory() || entry.isSpecial()).isPresent()) {
      throw CommandException.of(target + ": not a regular file");
    }
    if (options.ifVersion.isPresent()
        || (options.force && existing.filter(Entry::isRegular).isPresent())) {
      // A stream has no attributes, so the file keeps its own, as with a shell redirection.
      new InPlaceUpload(client, options, report)
          .run(source.path(), restrictionsOf(source), file -> readAll(source, file), target);
      return;
    }
    if (existing.isPresent() && !options.force) {
      throw new FileAlreadyExistsException(target.path());
    }
    EntryAttributes attributes = attributesOfNewFile(source, target);
    if (!options.dryRun) {
      try (PendingFile file = store.begin(target, "", false)) {
        readAll(source, file);
        file.publish(attributes, options.force && !options.noClobber, report::warned);
      }
    }
    report.copied(source.path(), target.path(), FileType.REGULAR);
  }

  /// @throws CancellationException if the transfer is stopped
  private void readAll(Operand source, PendingFile file) throws IOException {
    try (InputStream in =
        source.descriptor().orElse(-1) == 0
            ? System.in
            : Files.newInputStream(Path.of(source.path()))) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = in.read(buffer);
          count >= 0 && !transfer.isStopped();
          count = in.read(buffer)) {
        file.write(buffer, count);
        report.discovered(count);
        report.advanced(count, true);
      }
      Thread.sleep(SIGNAL_DELAY);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      transfer.cancel();
    }
    if (transfer.isStopped()) {
      throw new CancellationException();
    }
  }

  private static int modeOf(Operand source) throws IOException {
    return source.path().equals("-")
        ? DEFAULT_MODE
        : UnixMode.of(Path.of(source.path())).orElse(DEFAULT_MODE);
  }

  /// The mode of an anonymous pipe or a terminal is the system's choice, and not the user's.
  private static Restrictions restrictionsOf(Operand source) throws IOException {
    boolean isPrivate =
        (modeOf(source) & 077) == 0
            && !Umask.isOwnerOnly(Umask.ofProcess(), /* directory= */ false)
            && (source.descriptor().isEmpty() || Files.isRegularFile(Path.of(source.path())));
    return isPrivate ? Restrictions.PRIVATE : Restrictions.NONE;
  }

  private EntryAttributes attributesOfNewFile(Operand source, Location target) throws IOException {
    return restrictionsOf(source)
        .applyTo(
            client
                .files()
                .attributes()
                .defaultAcl(target.parentPath())
                .map(
                    it -> it.inherit(DefaultAcl.creationMode(DEFAULT_MODE, /* directory= */ false)))
                .orElse(EntryAttributes.ofMode(DEFAULT_MODE & modeOf(source))));
  }

  /// Writes a file into a local pipe, device or descriptor, which is never replaced.
  void download(Entry source, String target, OpenOption... open) throws IOException {
    if (!options.dryRun) {
      try (OutputStream out = Files.newOutputStream(Path.of(target), open)) {
        copy(source, out, () -> false);
      } catch (IOException e) {
        throw e instanceof SkerryException ? e : LocalStore.withPath(target, e);
      }
    }
    report.copied(source.path(), target, FileType.REGULAR);
  }

  /// Writes a file to standard output.
  void print(Entry source, Terminal terminal) throws IOException {
    if (!options.dryRun) {
      copy(source, terminal.out(), terminal::hasOutputError);
    }
    report.copied(source.path(), "-", FileType.REGULAR);
  }

  private void copy(Entry source, OutputStream out, BooleanSupplier failed) throws IOException {
    try (Content content = source.open()) {
      byte[] buffer = new byte[BUFFER_BYTES];
      long size = content.entry().size();
      report.discovered(size);
      for (long position = 0;
          position < size && !transfer.isStopped() && !failed.getAsBoolean();
          position += buffer.length) {
        int count = content.read(position, buffer, buffer.length);
        out.write(buffer, 0, count);
        report.advanced(count, true);
      }
    }
  }
}
