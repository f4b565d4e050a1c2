package org.example;

import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// Writes a file, reads it back and lists its directory.
///
/// Usage: `Hello IDENTITY-DIR METADATA-HOST:PORT`.
public final class Hello {
  public static void main(String[] args) throws Exception {
    var config = ClientConfig.ofIdentity(Path.of(args[0]), List.of(args[1]));
    try (var skerry = Skerry.connect(config)) {
      var files = skerry.files();
      files.createDirectories("/demo/hello", 0755);
      var options = CreateOptions.defaults().overwriting();
      try (var out = files.create("/demo/hello/world.txt", options)) {
        out.write("Hello, world\n".getBytes(StandardCharsets.UTF_8));
      } // now durable and visible to all clients
      try (var in = files.open("/demo/hello/world.txt")) {
        in.stream().transferTo(System.out);
      }
      files
          .list("/demo/hello")
          .forEach(file -> System.out.println(file.name() + " " + file.size()));
    }
  }
}
