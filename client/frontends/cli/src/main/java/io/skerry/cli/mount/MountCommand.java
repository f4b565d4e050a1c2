package io.skerry.cli.mount;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.MetricsEndpoint;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.fuse.Mount;
import io.skerry.fuse.MountOptions;
import io.skerry.fuse.linux.CurrentProcess;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Mounts a cluster directory through FUSE.
@NeedsLinux("use sync, put or get instead")
@Command(
    name = "mount",
    header = "Mount a namespace or one of its directories through FUSE.",
    description =
        "Runs in the background until skerry unmount DIR. Without allow_other, all access uses your"
            + " identity.",
    footer = {
      "  skerry mount /demo ~/demo",
      "  skerry mount -o ro,staleness=5s /demo/photos /mnt/photos",
      "  skerry --as gateway mount -o allow_other /demo /mnt/demo",
      "  skerry mount --foreground /demo /mnt/demo"
    })
public final class MountCommand extends Subcommand {
  @Option(
      names = "-o",
      paramLabel = "OPTION",
      split = ",",
      description = {
        "ro: mount read-only.",
        "noexec: do not allow executing files.",
        "allow_other: give all local users access with their own permissions. Your user must be"
            + " allowed to impersonate them (skerry user impersonate).",
        "default_permissions: have the kernel also check permission bits. Slower, and denies access"
            + " granted only by a share or an ACL.",
        "staleness=TIME: let the kernel use cached results up to this age, such as 5s. Faster, but"
            + " other clients' changes appear later (default: 0).",
        "metadata_cache=MIB: size of the coherent in-memory metadata cache; 0 disables it (default:"
            + " 32 to 1024, by memory).",
        "content_cache=MIB: size of the encrypted read cache on local disk (default: from the"
            + " profile).",
        "nolookahead: do not prefetch files and listings during directory scans over high-latency"
            + " links.",
        "commit=TIME: make writes durable and visible to other clients within this time; 0 waits"
            + " for fsync or close (default: 30s).",
        "writeback: in directories that this mount creates, commit new files in the background."
            + " Much faster for many small files, but only fsync and unmount guarantee durability.",
        "trust_repositories: also read Git and Mercurial hooks and settings that other users wrote."
            + " They can run commands as you.",
        "hard: wait indefinitely while the cluster is unreachable. Waiting programs can be killed.",
        "soft: fail requests with EIO after --timeout, but keep written data (default).",
        "metrics=[HOST:]PORT: serve Prometheus metrics at /metrics, without authentication (default"
            + " host: 127.0.0.1).",
        "threads=N: maximum number of concurrent requests (default: 16 to 128, by cores)."
      })
  private List<String> options = List.of();

  @Option(
      names = {"-f", "--foreground"},
      description = "Run in the foreground and log to standard error.")
  private boolean foreground;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description = "Log of the background process (default: ~/.local/state/skerry/mount.log).")
  private String log = "";

  @Parameters(
      index = "0",
      paramLabel = "PATH",
      description = "Namespace or directory to mount: /NAMESPACE[/PATH].")
  private String path = "";

  @Parameters(
      index = "1",
      paramLabel = "DIR",
      description = "Mount point: an existing local directory.")
  private String dir = "";

  @Override
  public Integer call() throws IOException {
    RemotePath remote = RemotePath.parse(path);
    if (remote.isRoot()) {
      throw CommandException.usage("/: cannot be mounted; specify a namespace, for example /demo");
    }
    MountOptions mountOptions = MountArguments.parse(remote.path(), options);
    Optional<HostPort> metricsAddress = MountArguments.metricsAddress(options);
    Path local = MountArguments.mountPoint(context(), dir);

    if (!foreground) {
      Path logFile = MountArguments.logFile(context(), log);
      new BackgroundMount(context(), logFile, local).start(path, options);
      return ExitCode.DONE;
    }
    boolean daemon = BackgroundMount.isDaemon(context());
    if (daemon) {
      BackgroundMount.exitUnlessConfirmed();
      CurrentProcess.releaseWorkingDirectory();
    }
    Connections connections = new Connections(context());
    ClientConfig config =
        connections.configWithCaches(
            List.of(remote), mountOptions.metadataCacheBytes(), mountOptions.contentCacheBytes());
    RequiredFiles.checkNotHidden(local, RequiredFiles.of(context(), config));
    if (mountOptions.hard()) {
      try (Skerry soft = connections.connect(config.withoutCaches())) {
        var _ = soft.files().stat(resolvedOptions(soft, remote).path()); // may time out
      }
    }
    try (Skerry skerry =
            connections.connect(
                mountOptions.hard() ? config.withHardRetries(this::logLine) : config);
        IdentityRenewer _ = IdentityRenewer.start(config, this::logLine);
        Mount mount =
            Mount.start(
                skerry,
                checkingRepositories(resolvedOptions(skerry, remote), local),
                local,
                config.callTimeout(),
                this::logLine);
        var _ = serveMetrics(metricsAddress, skerry, mount)) {
      logLine("mounted " + remote.path() + " on " + local + sizes(mountOptions, config));
      if (daemon) {
        BackgroundMount.reportReady(context());
      }
      return mount.awaitUnmount() ? ExitCode.DONE : ExitCode.FAILED;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  private static @Nullable MetricsEndpoint serveMetrics(
      Optional<HostPort> address, Skerry skerry, Mount mount) {
    if (address.isEmpty()) {
      return null;
    }
    return new MetricsEndpoint(
        address.get(), "-o metrics", new MountMetrics(skerry, mount.statistics())::bind);
  }

  private MountOptions resolvedOptions(Skerry skerry, RemotePath remote) throws IOException {
    return MountArguments.parse(Operands.single(skerry.files(), remote).path(), options);
  }

  private static String sizes(MountOptions options, ClientConfig config) {
    return " (%d threads, %d MiB of metadata cache, %d MiB of buffers)"
        .formatted(
            options.threads(), config.metadataCacheBytes() >> 20, config.memoryBytes() >> 20);
  }

  private void logLine(String line) {
    terminal().note(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
  }

  private MountOptions checkingRepositories(MountOptions resolved, Path local) {
    return options.contains(RepositoryReadPolicy.TRUST_OPTION)
        ? resolved
        : resolved.withReadPolicy(new RepositoryReadPolicy(local));
  }
}
