package org.example;

import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/// Writes with the library and reads with `java.nio.file`; an application needs only one of them.
@RestController
@RequestMapping("/documents/{name:[\\w-]+\\.\\w+}")
class DocumentsController {
  private final Skerry skerry;
  private final Path directory;

  DocumentsController(
      Skerry skerry, FileSystem files, @Value("${skerry.directory}") String directory) {
    this.skerry = skerry;
    this.directory = files.getPath(directory);
  }

  @PutMapping
  Mono<Void> put(@PathVariable String name, @RequestBody byte[] content) {
    return blocking(() -> {
      var options = CreateOptions.defaults().overwriting();
      try (var out = skerry.files().create(directory + "/" + name, options)) {
        out.write(content);
      }
      return null;
    });
  }

  @GetMapping
  Mono<byte[]> get(@PathVariable String name) {
    return blocking(() -> Files.readAllBytes(directory.resolve(name)));
  }

  @ExceptionHandler(NoSuchFileException.class)
  @ResponseStatus(HttpStatus.NOT_FOUND)
  void notFound() {}

  /// Skerry's calls block, so they must not run on an event loop.
  private static <T> Mono<T> blocking(Callable<T> call) {
    return Mono.fromCallable(call).subscribeOn(Schedulers.boundedElastic());
  }
}
