package io.skerry.cli.support;

import io.skerry.cli.config.FailureReason;
import io.skerry.json.Json;
import io.skerry.proto.files.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Collects the entries of an archive concurrently. An entry that fails or times out is listed in
/// the manifest instead. Not thread-safe.
final class Bundle implements AutoCloseable {

  private record Manifest(Instant created, List<String> collected, Map<String, String> missing) {}

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Future<String>> pending = new TreeMap<>();
  private final Map<String, String> missing = new TreeMap<>();
  private final Redactor redactor;

  Bundle(Redactor redactor) {
    this.redactor = redactor;
  }

  void add(String name, Callable<String> content) {
    pending.put(name, threads.submit(content));
  }

  void skip(String name, String reason) {
    missing.put(name, redactor.redact(reason));
  }

  /// Waits for the entries and writes them, redacted, to a new ZIP file with mode 0600.
  ///
  /// @return why each missing entry could not be collected
  Map<String, String> write(Path file, Duration timeout) throws IOException, InterruptedException {
    Map<String, String> entries = awaitEntries(timeout);
    Manifest manifest = new Manifest(Instant.now(), List.copyOf(entries.keySet()), missing);
    entries.put("manifest.json", Json.text(manifest) + '\n');
    var channel = PrivateFiles.create(file);
    try (channel;
        var zip =
            new ZipOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)))) {
      for (Map.Entry<String, String> entry : entries.entrySet()) {
        zip.putNextEntry(new ZipEntry("skerry-support/" + entry.getKey()));
        zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
    return missing;
  }

  private Map<String, String> awaitEntries(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Map<String, String> entries = new TreeMap<>();
    for (Map.Entry<String, Future<String>> entry : pending.entrySet()) {
      try {
        String text = entry.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        entries.put(entry.getKey(), redactor.redact(text));
      } catch (ExecutionException e) {
        skip(entry.getKey(), FailureReason.describe(entry.getValue().exceptionNow()));
      } catch (TimeoutException e) {
        skip(entry.getKey(), "timed out; retry with a longer --timeout");
      }
    }
    return entries;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
