package io.skerry.metadata.rpc.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.proto.rpc.AuditRecordInfo;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The files of one category of audit records, named `CATEGORY-NUMBER-FIRSTMICROS.tsv`. A new file
/// replaces the oldest. Not thread-safe.
final class AuditFiles {
  static final int MAX_FILES = 32;

  /// A file, whose records are in ascending order of time.
  record Segment(Path path, long number, long firstMicros, long lastMicros, long bytes) {}

  private final Path directory;
  private final String category;
  private final long fileBytes;

  /// Oldest first.
  private final List<Segment> segments = new ArrayList<>();

  /// Not a channel, which an interrupted writer would close.
  private Optional<OutputStream> out = Optional.empty();

  AuditFiles(Path directory, String category, long fileBytes) {
    this.directory = directory;
    this.category = category;
    this.fileBytes = fileBytes;
  }

  /// Finds the existing files.
  void load() throws IOException {
    if (Files.notExists(directory)) {
      return;
    }
    Pattern pattern = Pattern.compile(category + "-(\\d{1,18})-(\\d{1,18})\\.tsv");
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Matcher name = pattern.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          segments.add(read(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
        }
      }
    } finally {
      segments.sort(Comparator.comparingLong(Segment::number));
    }
  }

  private static Segment read(Path path, long number, long firstMicros) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      // The last line may be torn.
      byte[] tail = new byte[(int) Math.min(file.length(), 2 * AuditLines.MAX_BYTES)];
      file.seek(file.length() - tail.length);
      file.readFully(tail);
      long last =
          new String(tail, UTF_8)
              .lines().toList().reversed().stream()
                  .flatMap(line -> AuditLines.parse(line, "").stream())
                  .findFirst()
                  .map(AuditRecordInfo::getTimeMicros)
                  .orElse(firstMicros);
      return new Segment(path, number, firstMicros, last, file.length());
    }
  }

  List<Segment> segments() {
    return List.copyOf(segments);
  }

  /// Returns the time before which records have been deleted, if any have.
  Optional<Long> deletedUntil() {
    return segments.stream().findFirst().filter(it -> it.number() > 0).map(Segment::firstMicros);
  }

  void append(AuditRecordInfo record) throws IOException {
    long time = record.getTimeMicros();
    boolean continues =
        !segments.isEmpty()
            && segments.getLast().bytes() < fileBytes
            && segments.getLast().lastMicros() <= time;
    if (!continues) {
      rotate(time);
    }
    Segment last = segments.getLast();
    // A crash or a full disk may have left a line incomplete.
    String start = out.isEmpty() && last.bytes() > 0 ? "\n" : "";
    byte[] line = (start + AuditLines.format(record)).getBytes(UTF_8);
    try {
      if (out.isEmpty()) {
        Files.createDirectories(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        out = Optional.of(new FileOutputStream(last.path().toFile(), /* append= */ true));
      }
      out.get().write(line);
      setLast(time, last.bytes() + line.length);
    } catch (IOException e) {
      setLast(time, last.path().toFile().length());
      close();
      throw e;
    }
  }

  private void setLast(long lastMicros, long bytes) {
    Segment last = segments.removeLast();
    segments.add(new Segment(last.path(), last.number(), last.firstMicros(), lastMicros, bytes));
  }

  private void rotate(long time) throws IOException {
    close();
    while (segments.size() >= MAX_FILES) {
      Files.deleteIfExists(segments.getFirst().path());
      segments.removeFirst();
    }
    long number = segments.isEmpty() ? 0 : segments.getLast().number() + 1;
    Path path = directory.resolve(category + '-' + number + '-' + time + ".tsv");
    segments.add(new Segment(path, number, time, time, 0));
  }

  /// Closes the current file. The next record opens it again.
  void close() throws IOException {
    Optional<OutputStream> open = out;
    out = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
    }
  }
}
