package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// Changes the primary of several links at once. One link's failure does not affect the others, and
/// repeating a call completes what is left. Thread-safe.
public final class SiteOperations {
  private static final int CONCURRENT_LINKS = 8;

  /// A way to change the primary.
  public enum Change implements Labeled {
    FAILOVER,
    /// Gives the primary role to the other side.
    SWITCHOVER,
    FAILBACK
  }

  /// How far a change of one link got.
  public enum State implements Labeled {
    DONE,
    /// The other side's administrator has to request the failback too.
    WAITING,
    FAILED
  }

  /// The result for one link.
  ///
  /// @param message one or more lines for the user
  /// @param details present after a failover
  public record Outcome(
      String name, State state, String message, Optional<MirrorOperations.Failover> details) {}

  private final Skerry admin;
  private final Optional<MirrorHost> host;
  private final BiConsumer<String, String> progress;

  /// @param host this machine's links, which are served by the caller unless a service is running
  /// @param progress receives the name of a link and a line for the user, from any thread
  public SiteOperations(
      Skerry admin, Optional<MirrorHost> host, BiConsumer<String, String> progress) {
    this.admin = admin;
    this.host = host;
    this.progress = progress;
  }

  /// Returns the one-way links to one other cluster that a change of the whole site applies to. A
  /// failover leaves out the namespaces whose regular primary is here.
  ///
  /// @param links all sides in this cluster
  /// @param partner the other cluster's name; may be empty if there is only one
  /// @throws IOException if there is no such link, or the partner is ambiguous
  public static List<MirrorLink> select(
      List<MirrorLink> links, Change change, Optional<String> partner) throws IOException {
    Map<String, Long> sides =
        links.stream().collect(Collectors.groupingBy(MirrorLink::id, Collectors.counting()));
    List<MirrorLink> selected =
        links.stream()
            .filter(it -> it.role() != Role.PEER && sides.getOrDefault(it.id(), 0L) == 1)
            .filter(it -> change != Change.FAILOVER || it.role() != Role.PRIMARY || it.promoted())
            .filter(it -> partner.map(it.peer().siteName()::equals).orElse(true))
            .toList();
    if (selected.isEmpty()) {
      throw new IOException(
          "this cluster has no %s %s; see: skerry mirror list"
              .formatted(
                  change == Change.FAILOVER ? "replica of" : "one-way link to",
                  partner.orElse("another cluster")));
    } else if (selected.stream().map(it -> it.peer().clusterId()).distinct().count() > 1) {
      List<String> names = selected.stream().map(it -> it.peer().siteName()).distinct().toList();
      throw new IOException(
          names.size() == 1
              ? describeNamesakes(selected)
              : "the links lead to several sites; add --partner " + String.join(" or ", names));
    }
    return selected;
  }

  /// The usual cause is a lost site, some of whose links have not been replaced yet.
  private static String describeNamesakes(List<MirrorLink> links) {
    List<String> promoted =
        links.stream().filter(MirrorLink::promoted).map(MirrorLink::namespace).toList();
    String site = links.getFirst().peer().siteName();
    return promoted.isEmpty() || promoted.size() == links.size()
        ? "several clusters are named " + site + "; name each link instead"
        : ("some links still lead to the former %s; run %s at the new one, and skerry"
                + " mirror create --all --replace here")
            .formatted(site, ShellCommand.of("skerry mirror token %s", promoted));
  }

  /// Changes links in parallel, and returns an outcome for each, in order.
  ///
  /// @param force see [MirrorOperations#failover]
  public List<Outcome> run(List<MirrorLink> links, Change change, boolean force)
      throws IOException {
    return new Parallel(CONCURRENT_LINKS).map(links, link -> attempt(link, change, force));
  }

  private Outcome attempt(MirrorLink link, Change change, boolean force)
      throws InterruptedIOException {
    try {
      Optional<Path> directory = host.isPresent() ? host.get().find(link) : Optional.empty();
      var operations =
          new MirrorOperations(admin, link, directory, line -> progress.accept(link.name(), line));
      return switch (change) {
        case FAILOVER -> describe(link, operations.failover(force));
        case SWITCHOVER -> outcome(link, State.DONE, operations.switchover());
        case FAILBACK -> {
          MirrorOperations.Failback result = operations.failback();
          yield outcome(link, result.complete() ? State.DONE : State.WAITING, result.message());
        }
      };
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException | UncheckedIOException e) {
      return outcome(link, State.FAILED, LinkFailures.describe(e));
    }
  }

  private static Outcome outcome(MirrorLink link, State state, String message) {
    return new Outcome(link.name(), state, message, Optional.empty());
  }

  private static Outcome describe(MirrorLink link, MirrorOperations.Failover result) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "/%s is %s the primary, at epoch %d"
            .formatted(link.namespace(), result.changed() ? "now" : "already", result.epoch()));
    result
        .recoveryPoint()
        .ifPresent(time -> lines.add("recovery point: " + time.truncatedTo(ChronoUnit.MILLIS)));
    result
        .safetySnapshot()
        .ifPresent(
            name -> lines.add("snapshot " + name + " keeps the files of an incomplete round"));
    return new Outcome(link.name(), State.DONE, String.join("\n", lines), Optional.of(result));
  }
}
