package io.skerry.metadata.oidc;

import io.skerry.metadata.command.identity.RenewAccount;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.oidc.ProviderException.Kind;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.audit.Audit;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Extends the leases of accounts with their refresh tokens, on the root group's leader. Not
/// thread-safe.
public final class AccountRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(AccountRenewer.class);

  /// Hourly with the default lease.
  private static final int RENEWALS_PER_LEASE = 24;

  /// The longest interval between probes of the provider, and between retries for an account.
  private static final long RETRY_MILLIS = 60_000;

  /// Limits the load on the provider, and the reloads of the root group's snapshot.
  private static final int MAX_PER_STEP = 10;

  private final GroupReplica root;
  private final RootGroupCache rootCache;
  private final ProviderAccess access;
  private final InstantSource clock;
  private final Map<ProviderAccount.Person, Failure> failures = new HashMap<>();
  private long probedAtMillis;
  private Optional<String> probeFailure = Optional.empty();

  private record Failure(long atMillis, String reason) {}

  public AccountRenewer(
      GroupReplica root, RootGroupCache rootCache, ProviderAccess access, InstantSource clock) {
    this.root = root;
    this.rootCache = rootCache;
    this.access = access;
    this.clock = clock;
  }

  /// Renews the accounts that are due. Blocks on the provider.
  public void step()
      throws ProviderException, InterruptedException, ExecutionException, TimeoutException {
    if (!root.isLeader() || rootCache.current().accounts().provider().isEmpty()) {
      failures.clear();
      probedAtMillis = 0;
      access.setProblem(Optional.empty());
      return;
    }
    IdentityProvider provider = rootCache.current().accounts().provider().orElseThrow();
    ProviderAccess.Connection connection = access.connect(provider);
    if (isOlder(probedAtMillis, RETRY_MILLIS, provider)) {
      probe(connection);
    }
    List<ProviderAccount> due =
        rootCache.current().accounts().providerAccounts().stream()
            .filter(ProviderAccount::isRenewing)
            .filter(it -> isOlder(it.lease().confirmedAtMillis(), Long.MAX_VALUE, provider))
            .sorted(Comparator.comparingLong(it -> it.lease().confirmedAtMillis()))
            .toList();
    failures
        .keySet()
        .retainAll(due.stream().map(ProviderAccount::person).collect(Collectors.toSet()));
    List<ProviderAccount> batch =
        due.stream()
            .filter(it -> probeFailure.isEmpty() && mayRetry(it, provider))
            .limit(MAX_PER_STEP)
            .toList();
    for (ProviderAccount account : batch) {
      // A deposed leader must not use a token that its successor has replaced.
      RootGroupSnapshot rows = rootCache.readLinearizable();
      if (root.isLeader()
          && rows.accounts().provider().equals(Optional.of(provider))
          && rows.accounts().providerAccount(account.user()).equals(Optional.of(account))) {
        renew(connection, account);
      }
    }
    access.setProblem(
        probeFailure.or(() -> failures.values().stream().map(Failure::reason).findAny()));
  }

  private boolean mayRetry(ProviderAccount account, IdentityProvider provider) {
    Failure last = failures.get(account.person());
    return last == null || isOlder(last.atMillis(), RETRY_MILLIS, provider);
  }

  /// Returns whether a time precedes the current settings, the renewal interval or a maximum age.
  private boolean isOlder(long millis, long maxAgeMillis, IdentityProvider provider) {
    long interval = provider.settings().lease().toMillis() / RENEWALS_PER_LEASE;
    return millis < provider.configuredAtMillis()
        || clock.millis() - millis >= Math.min(interval, maxAgeMillis);
  }

  private void probe(ProviderAccess.Connection connection) {
    probedAtMillis = now(connection);
    try {
      var _ = connection.client().discover();
      probeFailure = Optional.empty();
    } catch (ProviderException e) {
      probeFailure = Optional.of(e.reason());
    }
  }

  /// Never earlier than the settings, which a leader with another clock may have written.
  private long now(ProviderAccess.Connection connection) {
    return Math.max(clock.millis(), connection.row().configuredAtMillis());
  }

  private void renew(ProviderAccess.Connection connection, ProviderAccount account)
      throws InterruptedException, ExecutionException, TimeoutException {
    long now = now(connection);
    String used = account.lease().refreshToken();
    String next = used;
    Optional<List<String>> groups = Optional.empty();
    failures.remove(account.person());
    try {
      var grant = connection.client().refresh(ProviderAccess.unwrap(connection.key(), used));
      // A rotated token must be stored even if the verification fails.
      next = grant.refreshToken().map(it -> ProviderAccess.wrap(connection.key(), it)).orElse(used);
      groups = Optional.of(groups(connection, account, grant));
    } catch (ProviderException e) {
      if (e.kind() == Kind.GRANT_REFUSED) {
        next = "";
        LOG.atInfo()
            .addKeyValue("user", account.user())
            .addKeyValue("reason", e.reason())
            .log("account is no longer renewed; its lease ends unless the user signs in");
      } else {
        failures.put(account.person(), new Failure(now, e.reason()));
      }
    }
    if (groups.isPresent() || !next.equals(used)) {
      ServiceCommands.submit(root, new RenewAccount(now, account.person(), used, next, groups));
      logChange(connection, account);
    }
  }

  private static List<String> groups(
      ProviderAccess.Connection connection, ProviderAccount account, ProviderClient.Grant grant)
      throws ProviderException {
    Optional<ProviderClient.Identity> identity = connection.client().identify(grant);
    if (identity.filter(it -> !it.subject().equals(account.person().subject())).isPresent()) {
      throw new ProviderException(Kind.GRANT_REFUSED, "the provider named another subject", null);
    }
    // Providers omit an empty claim from an ID token, but some never put it in the user info.
    Optional<List<String>> groups = identity.flatMap(ProviderClient.Identity::groups);
    if (groups.isEmpty() && !grant.hasIdToken()) {
      throw new ProviderException(Kind.GRANT_REFUSED, "the provider did not report groups", null);
    }
    return groups.orElse(List.of());
  }

  private void logChange(ProviderAccess.Connection connection, ProviderAccount before) {
    Optional<IdentityProvider> provider = Optional.of(connection.row());
    rootCache
        .current()
        .accounts()
        .providerAccount(before.user())
        .filter(it ->
            it.standing() != before.standing()
                || it.role(provider) != before.role(provider)
                || !it.mappedGroups(provider).equals(before.mappedGroups(provider)))
        .ifPresent(it ->
            Audit.record(
                "provider",
                "RenewAccount %s %s %s %s"
                    .formatted(
                        it.user(),
                        it.state(provider, clock.millis()),
                        it.role(provider),
                        it.mappedGroups(provider)),
                "",
                "done"));
  }
}
