package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.location.KnownLocations;
import io.skerry.client.internal.location.LocationFile;
import io.skerry.client.internal.location.PartnerRefusal;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Logs in with a token at its own cluster or at a mirror partner, so that a new process can start
/// while that cluster is lost (ADR 0053).
public final class SiteLogins {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

  private SiteLogins() {}

  /// One way to log in.
  public interface Attempt {
    /// @param partner empty for the token's own cluster
    Login login(Optional<PartnerSite> partner, Duration timeout) throws SkerryException;
  }

  /// Returns whether a client last found its own cluster unreachable, and uses a partner instead.
  ///
  /// @param locationFile as in `ClientConfig.withLocationFile`; it need not exist
  public static boolean isHomeSilent(Path locationFile) {
    return new LocationFile(locationFile).read().homeSilent();
  }

  /// Returns the first login that succeeds, beginning where the token was last used.
  ///
  /// @param cluster the ID of the token's cluster
  /// @param locationFile as in `ClientConfig.withLocationFile`; it need not exist
  /// @param timeout after this time, each cluster is tried at most once more
  /// @throws SkerryException the failure at the first cluster
  public static Login login(String cluster, Path locationFile, Duration timeout, Attempt attempt)
      throws SkerryException {
    KnownLocations known = new LocationFile(locationFile).read();
    if (known.sites().keySet().stream().allMatch(cluster::equals)) {
      return attempt.login(Optional.empty(), timeout);
    }
    String likely = known.accountCluster();
    List<PartnerSite> sites = new ArrayList<>(known.sites().values());
    sites.sort(Comparator.comparing(it -> !it.cluster().equals(likely)));
    long start = System.nanoTime();
    while (true) {
      List<SkerryException> failures = new ArrayList<>();
      for (PartnerSite site : sites) {
        try {
          var partner = Optional.of(site).filter(it -> !it.cluster().equals(cluster));
          return attempt.login(partner, ATTEMPT_TIMEOUT);
        } catch (SkerryException e) {
          failures.add(e);
        }
      }
      SkerryException first = failures.get(0);
      if (first.errorCode() != ErrorCode.UNAVAILABLE || Thread.currentThread().isInterrupted()) {
        throw first;
      }
      String note = "";
      for (int i = 1; i < sites.size(); i++) {
        note += explain(known, sites.get(i), failures.get(i));
      }
      if (System.nanoTime() - start >= timeout.toNanos()) {
        throw first.withSuffix(note);
      }
    }
  }

  /// Returns what to append to the report of an outage.
  ///
  /// @throws SkerryException if the partner refuses, and is the primary of all namespaces
  private static String explain(KnownLocations known, PartnerSite partner, SkerryException failure)
      throws SkerryException {
    Optional<PartnerRefusal> refusal =
        failure.errorCode() == ErrorCode.UNAVAILABLE
            ? Optional.empty()
            : PartnerRefusal.ask(known, partner.cluster(), failure.reason(), List.of());
    Optional<String> text = refusal.flatMap(it -> it.describe(known, ""));
    if (text.isPresent() && refusal.orElseThrow().isFinal(known, "")) {
      throw new SkerryException(failure.errorCode(), "", text.get(), failure);
    }
    return text.map(it -> ". Also, " + it).orElse("");
  }
}
