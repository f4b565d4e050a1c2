package io.skerry.mirror;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.spi.FailureText;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.service.MirrorService;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The links that this machine serves: one [LinkDirectory] for each, under a common root. One
/// thread runs them; any thread may call [#stop].
public final class MirrorHost {
  private static final long RELOAD_SECONDS = 1;
  private static final long LATER_NAMESPACES_SECONDS = 10;

  private final Path root;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable MirrorService single;

  /// @param root need not exist
  public MirrorHost(Path root) {
    this.root = root;
  }

  /// Returns `$SKERRY_MIRROR_DIR`, or else `mirror` in the user's state directory.
  public static Path defaultRoot(ProcessEnvironment user) {
    return user.variable("SKERRY_MIRROR_DIR")
        .map(user::resolve)
        .orElseGet(() -> user.stateDirectory().resolve("mirror"));
  }

  /// Returns the link's directory, if this machine has it.
  public Optional<Path> find(MirrorLink link) throws IOException {
    Path path = root.resolve(link.name());
    boolean found = LinkDirectory.exists(path) && LinkDirectory.read(path).id().equals(link.id());
    return found ? Optional.of(path) : Optional.empty();
  }

  /// Returns the sorted names of the links. Includes unreadable directories, so that wrong
  /// ownership is reported when they are run.
  ///
  /// @param only the names to look for; empty for all
  public List<String> links(List<String> only) throws IOException {
    if (Files.notExists(root)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(root)) {
      return entries
          .filter(path ->
              LinkDirectory.exists(path) || (Files.isDirectory(path) && !Files.isReadable(path)))
          .map(path -> String.valueOf(path.getFileName()))
          .filter(name -> only.isEmpty() || only.contains(name))
          .sorted()
          .toList();
    }
  }

  /// Adds the namespaces that were created since to each mirror of all namespaces.
  ///
  /// @param log receives a namespace and one line per notable event
  /// @return whether none of them failed
  public boolean linkLaterNamespaces(BiConsumer<String, String> log) throws IOException {
    return new LaterLinks(root, log).create(links(List.of()));
  }

  /// Has its own thread, because an unreachable cluster delays it.
  private void keepLinkingLaterNamespaces(BiConsumer<String, String> log) {
    LaterLinks later = new LaterLinks(root, log);
    try {
      do {
        try {
          var _ = later.create(links(List.of()));
        } catch (IOException | RuntimeException e) {
          log.accept("later namespaces", FailureText.describe(e) + "; retrying");
        }
      } while (!stopped.await(LATER_NAMESPACES_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      // The host is stopping.
    }
  }

  /// Runs one round of a link. See [MirrorService#runOnce].
  ///
  /// @param log receives one line per notable event, from any thread
  public SyncReport runOnce(String link, Consumer<String> log) throws IOException {
    try (MirrorService service = MirrorService.open(root.resolve(link), log)) {
      single = service;
      if (stopped.getCount() == 0) {
        service.stop();
      }
      return service.runOnce();
    } finally {
      single = null;
    }
  }

  /// Keeps a service running for each link until [#stop] or an interrupt, and then waits for the
  /// services to end. Notices within a second that a link was added, removed or paired again.
  ///
  /// @param only the links to serve; empty for all, and to link later namespaces
  /// @param log receives the name of a link and one line per notable event, from any thread
  public void serve(List<String> only, BiConsumer<String, String> log) throws IOException {
    Map<String, LinkSupervisor> supervisors = new HashMap<>();
    Thread linker =
        Thread.ofPlatform()
            .daemon()
            .name("mirror-later-namespaces")
            .unstarted(() -> keepLinkingLaterNamespaces(log));
    if (only.isEmpty()) {
      linker.start();
    }
    try {
      do {
        for (String link : links(only)) {
          supervisors.computeIfAbsent(
              link, _ -> new LinkSupervisor(root.resolve(link), line -> log.accept(link, line)));
        }
        supervisors.values().forEach(LinkSupervisor::refresh);
      } while (!stopped.await(RELOAD_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      linker.interrupt();
      supervisors.values().forEach(LinkSupervisor::stop);
      supervisors.values().forEach(LinkSupervisor::awaitStopped);
    }
  }

  /// Makes [#serve] return and [#runOnce] fail, now and in later calls. Does not wait for that.
  public void stop() {
    stopped.countDown();
    MirrorService service = single;
    if (service != null) {
      service.stop();
    }
  }
}
