package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.keys.RotateMasterKey;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.MasterKey;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.MasterKeyInfo;
import io.skerry.proto.rpc.MasterKeyReply;
import io.skerry.proto.rpc.MasterKeyServer;
import io.skerry.proto.rpc.RotateMasterKeyRequest;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ShellCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Rewraps all secrets with the newest master key. Every metadata server must have that key first,
/// because any of them may restart or become the leader.
final class MasterKeyRotation {
  private static final Duration REWRAP_CACHE_TTL = Duration.ofMinutes(2);
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(3);

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final Supplier<List<HeartbeatTracker.Voter>> servers;

  /// Secrets already rewrapped by the key service, so that a retry resumes where a timed-out
  /// request stopped.
  private final Map<CacheKey, byte[]> rewrapCache = new ConcurrentHashMap<>();

  private volatile long cacheStartNanos;

  private record CacheKey(String key, ByteBuffer before) {}

  MasterKeyRotation(HandlerDependencies shared, Supplier<List<HeartbeatTracker.Voter>> servers) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.servers = servers;
  }

  MasterKeyReply rotate(RotateMasterKeyRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    RootGroupSnapshot rows = resolver.snapshot();
    keys.refresh();
    MasterKey current = keys.activeMasterKey(rows.keys().macSecrets());
    MasterKey newest = keys.newestMasterKey();
    if (current.name().equals(newest.name()) && !newest.isVersioned()) {
      return MasterKeyReply.newBuilder().setKey(info(rows)).build();
    }
    awaitReload(newest.name());
    requireOnAllServers(newest.name());
    if (!current.name().equals(newest.name())) {
      requireSavedCopy(request);
    }
    ActiveMasterKey activeKey =
        new ActiveMasterKey(rows.keys().masterVersion() + 1, newest.name(), mutations.nowMillis());
    List<RotateMasterKey.Rewrapped> secrets = rewrapSecrets(root, current, newest);
    RotateMasterKey rotation = new RotateMasterKey(caller, activeKey, secrets);
    var _ =
        Audit.recordChange(
            "RotateMasterKey " + newest.name(),
            () -> mutations.submit(root, caller, request.getId(), rotation));
    rewrapCache.clear();
    return MasterKeyReply.newBuilder().setKey(info(resolver.snapshot())).setChanged(true).build();
  }

  /// Later backups open only with the new key, so it must already be safe (ADR 0072).
  private void requireSavedCopy(RotateMasterKeyRequest request) {
    Optional<String> defect =
        request.getSavedKeysCount() == 0
            ? Optional.of("none was given")
            : keys.masterKeys().defectOfCopy(request.getSavedKeysList(), request.getSavedPath());
    if (defect.isPresent()) {
      throw RpcException.invalid(
          "later backups open only with a saved copy of the new key, but "
              + defect.get()
              + "; copy the servers' key file to a safe place outside the cluster, then run:"
              + " skerry key rotate --master --saved-key COPY");
    }
  }

  private List<RotateMasterKey.Rewrapped> rewrapSecrets(
      GroupReplica root, MasterKey current, MasterKey newest) {
    long now = System.nanoTime();
    if (rewrapCache.isEmpty() || now - cacheStartNanos > REWRAP_CACHE_TTL.toNanos()) {
      rewrapCache.clear(); // the key service may have deleted that key version since
      cacheStartNanos = now;
    }
    List<RotateMasterKey.Rewrapped> secrets = new ArrayList<>();
    for (byte[] before : calls.readApplied(root, MasterKeyRotation::wrappedSecrets)) {
      CacheKey cacheKey = new CacheKey(newest.name(), ByteBuffer.wrap(before));
      byte[] after =
          rewrapCache.computeIfAbsent(cacheKey, missing -> keys.rewrap(before, current, newest));
      secrets.add(new RotateMasterKey.Rewrapped(before, after));
    }
    return secrets;
  }

  /// Lets running servers notice and report a key that was added a moment ago.
  private void awaitReload(String key) {
    long start = System.nanoTime();
    while (System.nanoTime() - start < RELOAD_TIMEOUT.toNanos()
        && servers.get().stream()
            .anyMatch(it -> it.up() && !availableKeys(it).keyNames().contains(key))) {
      LockSupport.parkNanos(RELOAD_TIMEOUT.toNanos() / 50);
    }
  }

  private void requireOnAllServers(String key) {
    for (HeartbeatTracker.Voter server : servers.get()) {
      if (!server.up() || server.report().isEmpty()) {
        throw RpcException.invalid(
            ("metadata server %s is down and needs the new key; start it or, if it is"
                    + " lost, run: %s")
                .formatted(
                    server.name(), ShellCommand.of("skerry node remove %s --lost", server.name())));
      }
      String problem = availableKeys(server).problem();
      if (!problem.isEmpty()) {
        throw RpcException.invalid(
            "metadata server %s cannot use its master keys: %s".formatted(server.name(), problem));
      }
      if (!availableKeys(server).keyNames().contains(key)) {
        throw RpcException.invalid(
            "metadata server %s does not have the new master key %s; copy the master key file to it"
                .formatted(server.name(), key));
      }
    }
  }

  private static AvailableMasterKeys availableKeys(HeartbeatTracker.Voter server) {
    return server.report().map(HeartbeatTracker.Report::keys).orElse(AvailableMasterKeys.UNKNOWN);
  }

  /// Returns all secrets in the root group that are wrapped by the master key.
  private static List<byte[]> wrappedSecrets(StateReader state) {
    List<byte[]> wrapped = new ArrayList<>();
    for (Secret.Kind kind : List.of(Secret.Kind.CA_KEY, Secret.Kind.MAC)) {
      state.scan(Secret.of(kind), Integer.MAX_VALUE).forEach(row -> wrapped.add(row.wrapped()));
    }
    state.scan(Namespace.all(), Integer.MAX_VALUE).stream()
        .filter(row -> !row.isErased())
        .forEach(row -> wrapped.add(row.wrappedKey()));
    state.scan(RetiredKey.all(), Integer.MAX_VALUE).stream()
        .filter(row -> !row.isDestroyed())
        .forEach(row -> wrapped.add(row.wrapped()));
    state
        .scanAll(Credential.of(CredentialKind.S3_KEY))
        .forEach(row -> wrapped.add(row.wrappedSecret().bytes()));
    state.get(IdentityProvider.singletonKey()).ifPresent(it -> wrapped.add(it.tokenKey().bytes()));
    return wrapped;
  }

  /// Describes the active master key and the keys available on each server.
  MasterKeyInfo info(RootGroupSnapshot rows) {
    Optional<ActiveMasterKey> activeKey = rows.keys().masterKey();
    MasterKeyInfo.Builder info =
        MasterKeyInfo.newBuilder()
            .setName(keys.activeMasterKey(rows.keys().macSecrets()).name())
            .setVersion(rows.keys().masterVersion())
            .setSinceMillis(activeKey.map(ActiveMasterKey::sinceMillis).orElse(0L));
    for (HeartbeatTracker.Voter server : servers.get()) {
      AvailableMasterKeys available = availableKeys(server);
      info.addServers(
          MasterKeyServer.newBuilder()
              .setName(server.name())
              .setUp(server.up())
              .addAllKeys(available.keyNames())
              .setVersion(available.version()));
    }
    return info.build();
  }
}
