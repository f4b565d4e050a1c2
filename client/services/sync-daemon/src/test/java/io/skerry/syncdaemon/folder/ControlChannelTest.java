package io.skerry.syncdaemon.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.types.OperatingSystem;
import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Sends requests through a real socket to a handler that returns prepared results.
@ParameterizedClass
@EnumSource(names = {"MACOS", "WINDOWS"})
final class ControlChannelTest {
  @Parameter OperatingSystem system = OperatingSystem.OTHER;
  @TempDir Path temporary = Path.of("");

  private final List<FolderRequest<?>> received = new CopyOnWriteArrayList<>();

  private Path folder() {
    return temporary.resolve("folder");
  }

  /// Returns a user whose socket paths exceed the limit for an address.
  private ProcessEnvironment user() {
    return new ProcessEnvironment(Map.of(), temporary, temporary.resolve("h".repeat(120)), system);
  }

  /// @param response the result, or an exception to throw
  private <T> T exchange(FolderRequest<T> request, Object response) throws IOException {
    Path folder = folder();
    ControlChannel.Handler handler =
        new ControlChannel.Handler() {
          @Override
          @SuppressWarnings("unchecked")
          public <R> R execute(FolderRequest<R> decoded) throws IOException {
            received.add(decoded);
            return switch (response) {
              case IOException e -> throw e;
              case RuntimeException e -> throw e;
              default -> (R) response;
            };
          }
        };
    try (var _ = ControlChannel.listen(folder, user(), handler, _ -> {})) {
      return Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(5))
          .dontCatchUncaughtExceptions()
          .until(() -> ControlChannel.send(folder, user(), request), Optional::isPresent)
          .orElseThrow();
    }
  }

  @Test
  void requestsAndResultsArriveUnchanged() throws IOException {
    var conflicts =
        List.of(
            new Conflict("a", Optional.of("a.conflict"), true),
            new Conflict("d/ü", Optional.empty(), false));
    var report =
        new SyncReport(
            new SyncReport.Totals(1, 2, 3, 4, 5, 6),
            new SyncReport.Totals(7, 8, 9, 10, 11, 12),
            13,
            14,
            15,
            List.of(
                new Problem("x", Problem.Kind.DELETION, "deleted", 16),
                new Problem("", Problem.Kind.ERROR, "two\nlines", 0)));
    var list = new FolderRequest.ListConflicts();
    var restore = new FolderRequest.Decide(true);
    var resolve = new FolderRequest.Resolve("d/ü", Conflict.Choice.BOTH);
    assertEquals(conflicts, exchange(list, conflicts));
    assertEquals(report, exchange(restore, report));
    assertTrue(exchange(resolve, true));
    assertEquals(List.of(list, restore, resolve), received);
  }

  @Test
  void failuresKeepTheirTypeAndMessage() {
    var request = new FolderRequest.Resolve("a", Conflict.Choice.LOCAL);
    assertEquals(
        "no conflict",
        assertThrows(
                IllegalArgumentException.class,
                () -> exchange(request, new IllegalArgumentException("no conflict")))
            .getMessage());
    assertEquals(
        "a: Permission denied",
        assertThrows(IOException.class, () -> exchange(request, new AccessDeniedException("a")))
            .getMessage());
  }

  @Test
  void aCancelledRequestFailsInsteadOfRunningElsewhere() {
    IOException failure =
        assertThrows(
            IOException.class,
            () -> exchange(new FolderRequest.Decide(false), new CancellationException()));
    assertTrue(String.valueOf(failure.getMessage()).contains("has stopped"), failure::toString);
  }

  @Test
  void syncThatCannotHaveASocketIsReachedThroughLoopback() throws IOException {
    Files.createDirectories(ControlChannel.socket(folder(), user()).resolve("taken"));
    assertEquals(List.of(), exchange(new FolderRequest.ListConflicts(), List.of()));
  }

  @Test
  void withoutAListenerNothingIsSent() throws IOException {
    assertEquals(
        Optional.empty(), ControlChannel.send(folder(), user(), new FolderRequest.Decide(false)));
  }
}
