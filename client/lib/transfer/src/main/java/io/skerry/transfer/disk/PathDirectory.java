package io.skerry.transfer.disk;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A directory whose names are looked up through `java.nio.file`. Thread-safe.
public record PathDirectory(Path path) implements FileNames.Directory {
  @Override
  public boolean finds(String name) throws IOException {
    Optional<Path> child = PortableFiles.child(path, name);
    return child.isPresent() && PortableFiles.find(child.get()).isPresent();
  }

  /// Returns the paths of all entries.
  public List<Path> entries() throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(path)) {
      stream.forEach(entries::add);
    } catch (DirectoryIteratorException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    return entries;
  }

  @Override
  public List<String> names() throws IOException {
    return FileNames.compose(
        this,
        entries().stream()
            .map(entry -> Objects.requireNonNull(entry.getFileName()))
            .filter(PortableFiles::isDecodable)
            .map(Path::toString)
            .toList());
  }

  @Override
  public Optional<String> storedName(String name) {
    return PortableFiles.child(path, name).flatMap(PortableFiles::storedName);
  }
}
