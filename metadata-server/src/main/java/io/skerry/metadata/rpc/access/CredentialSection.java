package io.skerry.metadata.rpc.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.metadata.command.identity.CredentialImportPlanner;
import io.skerry.metadata.command.identity.ImportCredentials;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.query.DirectoryMap;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.rpc.AccessDocument;
import io.skerry.proto.rpc.CarriedCredentialInfo;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;

/// Carries the credentials of a namespace's users (ADR 0053).
final class CredentialSection implements AccessSection {
  private static final int STEPS_PER_COMMAND = 200;
  private static final Duration SECRET_IDLE_TIME = Duration.ofHours(1);

  private final HandlerDependencies shared;

  /// The secrets of S3 keys, so that a key service is not called for each key at each exchange.
  private final Cache<WrappedKey, String> secrets =
      Caffeine.newBuilder().expireAfterAccess(SECRET_IDLE_TIME).build();

  CredentialSection(HandlerDependencies shared) {
    this.shared = shared;
  }

  private String secret(Credential key) {
    return secrets.get(key.wrappedSecret(), shared.keys()::s3Secret);
  }

  @Override
  public void export(AccessSource source, AccessDocument.Builder document) {
    if (!document.getFailback()
        && !source.link().config().peer().clusterId().equals(source.rows().clusterId())) {
      document.setCredentials(
          new CredentialExport(shared, source, this::secret).build(document::addOmissions));
    }
  }

  @Override
  public boolean apply(AccessTarget target, AccessDocument document) {
    RootGroupSnapshot rows = shared.resolver().linearizableSnapshot();
    if (target.partner().equals(rows.clusterId())) {
      return true;
    }
    var decoder = new CredentialDecoder(rows, target, shared.keys(), this::secret);
    Optional<Map<String, InodeId>> translated = directories(target, document);
    Map<String, InodeId> directories = translated.orElse(Map.of());
    boolean boundLinks = acceptsBoundLinks(target);
    List<CredentialImportPlanner.Holder> holders =
        document.getCredentials().getHoldersList().stream()
            .flatMap(it -> decoder.holder(it, directories, boundLinks).stream())
            .toList();
    var link =
        new CredentialImportPlanner.Link(
            target.namespace(), target.partner(), target.link().role() == MirrorConfig.Role.PEER);
    GroupReplica root = shared.resolver().root();
    long now = shared.mutations().nowMillis();
    List<ImportCredentials.Step> steps =
        shared
            .calls()
            .scan(root, view -> new CredentialImportPlanner(view, link, now).plan(holders))
            .stream()
            .filter(it ->
                translated.isPresent()
                    || !(it instanceof ImportCredentials.Withdraw step)
                    || step.ended())
            .toList();
    for (var batch : steps.stream().gather(Gatherers.windowFixed(STEPS_PER_COMMAND)).toList()) {
      var command = new ImportCredentials(now, target.namespace().id(), target.partner(), batch);
      var _ = shared.mutations().submitWithoutSession(root, Caller.SERVICE, command);
    }
    return paths(document).stream().allMatch(directories::containsKey)
        && (boundLinks
            || document.getCredentials().getHoldersList().stream()
                .allMatch(it -> it.getBoundLinksCount() == 0));
  }

  /// The initial copy of a replica passes through old snapshots, which a link must not publish.
  private boolean acceptsBoundLinks(AccessTarget target) {
    return !target.link().isInitialCopy()
        && shared
            .calls()
            .read(target.data(), view -> LinkScope.areBound(view, target.namespace().id()));
  }

  private static List<String> paths(AccessDocument document) {
    return document.getCredentials().getHoldersList().stream()
        .flatMap(it -> it.getCredentialsList().stream())
        .filter(CarriedCredentialInfo::hasDirectory)
        .map(CarriedCredentialInfo::getDirectory)
        .distinct()
        .toList();
  }

  /// Returns empty if the recovery point has advanced since the export, which must not delay
  /// revocations.
  private Optional<Map<String, InodeId>> directories(AccessTarget target, AccessDocument document) {
    List<String> paths = paths(document);
    Map<String, InodeId> found = new HashMap<>();
    if (paths.isEmpty()) {
      return Optional.of(found);
    }
    return shared
        .calls()
        .scan(
            target.data(),
            view -> {
              try {
                DirectoryMap map =
                    DirectoryMap.forImport(view, target.link(), document.getSnapshot());
                paths.forEach(path -> map.directory(path).ifPresent(id -> found.put(path, id)));
                return Optional.of(found);
              } catch (RejectedException e) {
                return Optional.empty();
              }
            });
  }
}
