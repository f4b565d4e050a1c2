package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Terminal;
import io.skerry.cli.transfer.Side.Operand;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.ContentCopier;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/// Decides where each source operand goes, by the rules of GNU cp, and starts its copy.
final class OperandCopier {
  /// Bounds the memory of a pattern with many matches.
  private static final int MAX_STARTED = 4096;

  /// The two sides of a command and what else it needs.
  ///
  /// @param cache directory for the state that a repeated command needs
  record Setup(Side from, Side to, PathFilter filter, Terminal terminal, Path cache) {}

  private final Setup setup;
  private final Side from;
  private final Side to;
  private final StreamCopy streams;
  private final TransferOptions options;
  private final TransferReport report;
  private final Transfer transfer;
  private final Operand target;

  /// The directory that receives the sources; empty if the target is the new name.
  private final Optional<Entry> directory;

  /// The first source of each name. Directories are separate: neither kind replaces the other.
  private final Map<String, FileId> fileNames = new HashMap<>();

  private final Map<String, FileId> directoryNames = new HashMap<>();

  private Optional<CreatedTarget> createdTarget = Optional.empty();
  private boolean severalSources;

  OperandCopier(Setup setup, StreamCopy streams, Operand target) throws IOException {
    this.setup = setup;
    this.from = setup.from();
    this.to = setup.to();
    this.streams = streams;
    this.options = streams.options();
    this.report = streams.report();
    this.transfer = streams.transfer();
    this.target = target;
    this.directory =
        options.noTargetDirectory || target.descriptor().isPresent()
            ? Optional.empty()
            : findDirectory();
  }

  private Optional<Entry> findDirectory() throws IOException {
    Optional<Entry> entry = to.store().find(Location.of(target.path()));
    if (entry.filter(Entry::isSymbolicLink).isPresent()) {
      entry = to.store().resolve(target.path());
    }
    return entry.filter(Entry::isDirectory);
  }

  /// Copies all sources and waits for them. Failures of single sources go to the report.
  void copyAll(List<String> arguments) throws IOException {
    severalSources = arguments.size() > 1 || hasSeveralMatches(arguments.getFirst());
    if (directory.isEmpty() && (severalSources || options.targetDirectory.isPresent())) {
      throw CommandException.of(
          target.path()
              + ": "
              + (options.noTargetDirectory ? "-T takes a single source" : "Not a directory"));
    }
    for (String argument : arguments) {
      attempt(() -> from.expand(argument, match -> attempt(() -> copy(from.resolve(match)))));
    }
    transfer.await();
    if (!transfer.isStopped() && !report.hasProblems() && !options.dryRun) {
      createdTarget.ifPresent(created -> created.save(to.store(), target.path(), true));
    }
  }

  private boolean hasSeveralMatches(String argument) throws IOException {
    List<String> matches = new ArrayList<>();
    from.expand(argument, match -> matches.add(match) && matches.size() < 2);
    return matches.size() > 1;
  }

  private interface Step {
    void run() throws IOException;
  }

  /// Runs a step unless the transfer has stopped, and returns whether to continue.
  private boolean attempt(Step step) {
    try {
      if (!transfer.isStopped()) {
        step.run();
      }
    } catch (CancellationException e) {
      return false;
    } catch (IOException | CommandException e) {
      report.failed(e);
      if (e instanceof SkerryException remote && remote.errorCode() == ErrorCode.UNAVAILABLE) {
        transfer.cancel();
      }
    }
    return !transfer.isStopped();
  }

  private void copy(Operand operand) throws IOException {
    if (operand.descriptor().isPresent()) {
      uploadStream(operand, new FileId("descriptor", operand.descriptor().getAsInt()));
      return;
    }
    Entry source = lookUp(operand);
    if (!operand.meansContents()
        && (severalSources || !source.isDirectory())
        && setup.filter().skips(operand.name(), source.isDirectory())) {
      return;
    }
    if (source.isSpecial() && !options.recursive) {
      uploadStream(operand, source.id());
    } else if (options.ifVersion.isPresent()) {
      replaceData(source, followTarget(fileLocation(operand)));
    } else if (source.isDirectory()) {
      copyDirectory(operand, source);
    } else if (claimName(operand, source.id(), false)) {
      copyFile(source, fileLocation(operand));
    }
  }

  private Entry lookUp(Operand operand) throws IOException {
    Optional<Entry> entry = from.store().find(Location.of(operand.path()));
    if (entry.filter(Entry::isSymbolicLink).isPresent() && options.followsSources()) {
      entry = from.store().find(Location.of(from.realPath(operand.path())));
    }
    return entry.orElseThrow(() -> new NoSuchFileException(operand.path()));
  }

  /// Returns whether to copy an operand, given the earlier ones that have the same name.
  private boolean claimName(Operand operand, FileId id, boolean isDirectory) throws IOException {
    FileId earlier =
        (isDirectory ? directoryNames : fileNames)
            .putIfAbsent(operand.name(), new FileId(id.volume().intern(), id.inode()));
    if (earlier != null
        || (isDirectory ? fileNames : directoryNames).containsKey(operand.name())
        || (fileNames.size() + directoryNames.size()) % MAX_STARTED == 0) {
      transfer.await();
    }
    if (id.equals(earlier)) {
      report.warned(operand.path() + ": specified more than once");
      return false;
    }
    if (earlier != null && !isDirectory && !options.noClobber) {
      throw CommandException.of(
          location(operand) + ": will not overwrite the file just copied with " + operand.path());
    }
    return true;
  }

  private Location location(Operand operand) throws IOException {
    Location location = Location.of(target.path());
    if (directory.isEmpty()) {
      if (options.dryRun
          && target.descriptor().isEmpty()
          && to.store().resolve(location.parentPath()).isEmpty()) {
        throw new NoSuchFileException(target.path());
      }
      return location;
    }
    return operand.meansContents()
        ? Location.of(to.realPath(target.path()))
        : location.child(operand.name(), directory.get().id());
  }

  private Location fileLocation(Operand operand) throws IOException {
    if (directory.isEmpty() && target.trailingSlash() && findDirectory().isEmpty()) {
      throw CommandException.of(target.path() + "/: Not a directory");
    }
    return location(operand);
  }

  private void uploadStream(Operand operand, FileId id) throws IOException {
    if (from instanceof Side.Cluster) {
      throw CommandException.of(
          operand.path()
              + ": a special file can be read only on a mount (use -r to copy the file itself)");
    }
    if (directory.isPresent() && operand.name().isEmpty()) {
      throw CommandException.of(
          target.path() + ": Is a directory; specify a file name to upload standard input");
    }
    if (claimName(operand, id, false)) {
      streams.upload(operand, to.store(), followTarget(fileLocation(operand)));
    }
  }

  private void replaceData(Entry source, Location location) throws IOException {
    if (!source.isRegular()) {
      throw CommandException.of(source.path() + ": not a regular file");
    }
    ContentCopier copier = new ContentCopier(report, transfer::isStopped);
    try (Content content = source.open()) {
      report.discovered(source.size());
      new InPlaceUpload(streams.client(), options, report)
          .run(
              source.path(),
              transfer.restrictionsOf(content.entry()),
              file -> copier.copy(content, file),
              location);
    }
  }

  private void copyFile(Entry source, Location location) throws IOException {
    if (target.descriptor().isPresent()) {
      writeToDescriptor(source);
      return;
    }
    Location resolved = source.isRegular() ? followTarget(location) : location;
    // In a cluster, this would cost a request for every operand.
    boolean check = to instanceof Side.Local || directory.isEmpty();
    Optional<Entry> special =
        check ? to.store().find(resolved).filter(Entry::isSpecial) : Optional.empty();
    if (special.isEmpty() || !source.isRegular() || options.noClobber) {
      transfer.copy(source, resolved);
    } else if (to instanceof Side.Cluster) {
      throw CommandException.of(resolved + ": a special file can be written only on a mount");
    } else if (!options.force
        && (directory.isPresent() || special.get().type() == FileType.BLOCK_DEVICE)) {
      throw CommandException.of(resolved + ": is a device or pipe (use -f to write into it)");
    } else {
      streams.download(source, resolved.path(), StandardOpenOption.WRITE);
    }
  }

  private void writeToDescriptor(Entry source) throws IOException {
    if (!source.isRegular()) {
      throw CommandException.of(source.path() + ": not a regular file");
    }
    if (target.descriptor().orElseThrow() == 1) {
      streams.print(source, setup.terminal());
    } else {
      streams.download(source, target.path(), StandardOpenOption.APPEND);
    }
  }

  /// Follows a symbolic link that the user has named as the target.
  private Location followTarget(Location location) throws IOException {
    Optional<Entry> link =
        directory.isPresent() || options.noClobber
            ? Optional.empty()
            : to.store().find(location).filter(Entry::isSymbolicLink);
    if (link.isEmpty()) {
      return location;
    }
    if (to.store().resolve(location.path()).isEmpty()) {
      throw CommandException.of(location + ": will not write through a dangling symbolic link");
    }
    Location real = Location.of(to.realPath(location.path()));
    int owner = link.get().uid();
    // Another user could have planted a link to a file that only the caller may write.
    if (owner != 0
        && to.store().find(real).filter(file -> file.uid() == owner).isEmpty()
        && owner != to.callerUid()) {
      throw CommandException.of(
          location + ": will not write through another user's symbolic link to " + real);
    }
    return real;
  }

  private void copyDirectory(Operand operand, Entry source) throws IOException {
    if (!options.recursive) {
      throw CommandException.of(operand.path() + ": is a directory (use -r)");
    }
    if (target.descriptor().isPresent()) {
      throw new NotDirectoryException(target.path());
    }
    if (!claimName(operand, source.id(), true)) {
      return;
    }
    Location location =
        continuesEarlierRun(source) ? Location.of(target.path()) : location(operand);
    boolean namespaceRoot = to instanceof Side.Cluster && location.parentPath().equals("/");
    if (from.equals(to)
        && !namespaceRoot
        && (to.realPath(location.parentPath()) + '/')
            .startsWith(from.realPath(source.path()) + '/')) {
      throw CommandException.of(operand.path() + ": cannot be copied into itself");
    }
    // The entries of "dir/." can collide with those of any other operand.
    if (operand.meansContents()) {
      transfer.await();
    }
    if (namespaceRoot) {
      transfer.copyContents(source, location);
    } else {
      transfer.copy(source, location);
    }
    if (operand.meansContents()) {
      transfer.await();
    }
  }

  /// Returns whether an earlier run created the target, or else prepares to record that this one
  /// does.
  private boolean continuesEarlierRun(Entry source) {
    if (severalSources || options.noTargetDirectory || options.targetDirectory.isPresent()) {
      return false;
    }
    CreatedTarget created = CreatedTarget.of(setup.cache(), source, target.path());
    boolean continues =
        directory.filter(found -> created.matches(found, options.resume)).isPresent();
    if (continues || directory.isEmpty()) {
      createdTarget = Optional.of(created);
      report.onDirectory(path -> {
        if (path.equals(target.path()) && !options.dryRun) {
          created.save(to.store(), path, false);
        }
      });
    }
    if (continues && !options.quiet) {
      setup.terminal().note("continuing the earlier copy to " + target.path());
    }
    return continues;
  }
}
