package io.skerry.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes files and directories as a ZIP archive that is safe to extract on any system.
///
/// The archive contains no symbolic links, through which an extraction could leave its directory.
/// The file [#REPORT] lists them, along with special files, entries that the caller may not read
/// and entries that were removed meanwhile. Each file is one version, but the archive is not a
/// snapshot of the tree.
public final class TreeArchive {
  /// The file at the top of an archive that exists only if entries were omitted. Its name starts
  /// with underscores if it is taken.
  public static final String REPORT = "NOT-INCLUDED.txt";

  private static final int MAX_REPORT_CHARS = 64 << 10;

  /// Divided by the depth, because each level of the traversal holds one page.
  private static final int PAGE_BUDGET = 512;

  /// A smaller file is read at once, and is not worth the requests for a lease.
  private static final int MIN_LEASED_BYTES = 1 << 20;

  private static final Set<ErrorCode> OMITTED =
      Set.of(
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.NOT_FOUND,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.NAME_TOO_LONG,
          ErrorCode.STALE);

  /// What Windows forbids, ignores or treats as part of a path, and a percent sign that looks like
  /// the escape of such a character. Different names therefore remain different.
  private static final Pattern UNSAFE =
      Pattern.compile(
          "[\\x00-\\x1F\"*:<>?\\\\|]|[. ]\\z|%(?=[01][0-9A-F]|2[25A]|3[ACEF]|[57]C|2[0E]\\z)");

  private final FileSystem files;
  private final ZipWriter zip;
  private final StringBuilder report = new StringBuilder();
  private long unlisted;

  private TreeArchive(FileSystem files, ZipWriter zip) {
    this.files = files;
    this.zip = zip;
  }

  /// Writes an archive. Characters that are unsafe in names are percent-encoded.
  ///
  /// @param directory an absolute path without a trailing slash; empty for the root
  /// @param selection paths relative to `directory`, which become the paths in the archive. None
  ///   may contain another. If there is only one and it is a symbolic link, it is followed.
  /// @param out is not closed
  /// @throws IOException if a read fails for another reason than those in the report; the output
  ///   then lacks the central directory, so that no reader accepts it as complete
  public static void write(
      FileSystem files, String directory, List<String> selection, OutputStream out)
      throws IOException {
    try (ZipWriter zip = new ZipWriter(out)) {
      TreeArchive archive = new TreeArchive(files, zip);
      for (String path : selection) {
        archive.addSelected(directory + "/" + path, safePath(path), selection.size() == 1);
      }
      archive.addReport(selection);
      zip.finish();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  static String safePath(String path) {
    return Stream.of(path.split("/", -1))
        .map(name ->
            UNSAFE.matcher(name).replaceAll(it -> "%%%02X".formatted((int) it.group().charAt(0))))
        .collect(Collectors.joining("/"));
  }

  private void addSelected(String path, String name, boolean follow) throws IOException {
    FileStatus status;
    try {
      status = files.stat(path);
      if (follow && status.isSymbolicLink()) {
        status = files.stat(files.realPath(path));
      }
    } catch (SkerryException e) {
      omit(name, e);
      return;
    }
    add(status, name, 1);
  }

  private void add(FileStatus entry, String name, int depth) throws IOException {
    if (entry.isDirectory()) {
      addDirectory(entry, name, depth);
    } else if (entry.isRegular()) {
      addFile(entry, name);
    } else {
      omit(name, entry.isSymbolicLink() ? "symbolic link" : "special file");
    }
  }

  private void addDirectory(FileStatus directory, String name, int depth) throws IOException {
    zip.addDirectory(name, directory.mtime());
    Iterable<FileStatus> entries;
    try {
      entries = files.list(PinnedPath.of(directory), "", 1 + PAGE_BUDGET / (depth + 1));
    } catch (SkerryException e) {
      omit(name + "/", e);
      return;
    }
    for (FileStatus entry : entries) {
      add(entry, name + "/" + safePath(entry.name()), depth + 1);
    }
  }

  private void addFile(FileStatus file, String name) throws IOException {
    FileReader reader;
    try {
      String path = PinnedPath.of(file); // a link that takes its place must not be followed
      reader = file.size() < MIN_LEASED_BYTES ? files.open(path) : files.openWithLease(path);
    } catch (SkerryException e) {
      omit(name, e);
      return;
    }
    try (reader;
        InputStream content = reader.stream()) {
      FileStatus status = reader.status();
      zip.addFile(name, status.mtime(), (status.mode() & 0100) != 0, reader.size(), content);
    }
  }

  private void omit(String name, SkerryException failure) throws SkerryException {
    ErrorCode code = failure.errorCode();
    if (!OMITTED.contains(code)) {
      throw failure;
    }
    omit(name, code == ErrorCode.STALE ? "replaced during the download" : code.text());
  }

  private void omit(String name, String reason) {
    if (report.length() < MAX_REPORT_CHARS) {
      report.append(name).append(": ").append(reason).append('\n');
    } else {
      unlisted++;
    }
  }

  private void addReport(List<String> selection) throws IOException {
    if (report.isEmpty()) {
      return;
    }
    String name = REPORT;
    while (isTaken(name, selection)) {
      name = "_" + name;
    }
    byte[] text =
        ("This archive lacks the following entries:\n\n"
                + report
                + (unlisted > 0 ? "and " + unlisted + " more\n" : ""))
            .getBytes(UTF_8);
    zip.addFile(
        name, Instant.now(), /* executable= */ false, text.length, new ByteArrayInputStream(text));
  }

  private static boolean isTaken(String name, List<String> selection) {
    return selection.stream().anyMatch(path -> path.split("/", 2)[0].equalsIgnoreCase(name));
  }
}
