package org.example;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Writes, reads and lists files using only `java.nio.file`.
///
/// Usage: `HelloPaths skerry://CLUSTER/demo/hello`.
public final class HelloPaths {
  public static void main(String[] args) throws Exception {
    Path dir = Files.createDirectories(Path.of(URI.create(args[0])));
    Path file = dir.resolve("world.txt");
    Files.writeString(file, "Hello, world\n"); // now durable and visible to all clients
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    System.out.print(Files.readString(file));
    try (var all = Files.walk(dir)) {
      all.forEach(path -> System.out.println(path.toUri()));
    }
    dir.getFileSystem().close();
  }
}
