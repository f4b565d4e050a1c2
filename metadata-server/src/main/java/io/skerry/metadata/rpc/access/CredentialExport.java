package io.skerry.metadata.rpc.access;

import com.google.protobuf.ByteString;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.command.access.AccountExport;
import io.skerry.metadata.command.identity.CredentialRules;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.DirectoryMap;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.CarriedCredentialInfo;
import io.skerry.proto.rpc.CarriedCredentials;
import io.skerry.proto.rpc.CarriedProviderInfo;
import io.skerry.proto.rpc.CredentialHolderInfo;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Selects and encodes the credentials for one access document. Not thread-safe.
final class CredentialExport {
  /// Keeps one user's credentials from making the document too large for everybody's. It holds
  /// about 3,000 without notes.
  private static final int MAX_BYTES_PER_USER = 512 << 10;

  /// The order in which a user's credentials claim that space.
  private static final List<CredentialKind> KINDS =
      List.of(
          CredentialKind.DEVICE,
          CredentialKind.S3_KEY,
          CredentialKind.WORKLOAD,
          CredentialKind.SESSION,
          CredentialKind.LINK,
          CredentialKind.TOKEN);

  private final HandlerDependencies shared;
  private final AccessSource source;
  private final Function<Credential, String> secrets;
  private final RootGroupSnapshot rows;
  private final String partner;
  private final long nowMillis;

  private record Stored(
      User user, List<Credential> credentials, List<String> revoked, Map<String, Long> lastUses) {}

  CredentialExport(
      HandlerDependencies shared, AccessSource source, Function<Credential, String> secrets) {
    this.shared = shared;
    this.source = source;
    this.secrets = secrets;
    this.rows = source.rows();
    this.partner = source.link().config().peer().clusterId();
    this.nowMillis = shared.mutations().nowMillis();
  }

  /// @param omissions receives a line for what exceeds a limit
  CarriedCredentials build(Consumer<String> omissions) {
    List<User> users =
        Stream.concat(rows.accounts().userByUid(0).stream(), source.users().stream())
            .distinct()
            .toList();
    List<Stored> stored =
        shared
            .calls()
            .scan(
                shared.resolver().root(),
                view -> users.stream().map(it -> read(view, it)).toList());
    boolean bound =
        shared
            .calls()
            .read(source.data(), view -> LinkScope.areBound(view, source.namespace().id()));
    Predicate<Credential> isBound = it -> bound && it.kind() == CredentialKind.LINK;
    Map<String, String> paths = paths(stored, isBound.negate(), omissions);
    long pairedMillis =
        shared
            .calls()
            .read(source.data(), view -> view.get(MirrorPartner.key(source.link())))
            .map(MirrorPartner::pairedMillis)
            .orElse(0L);
    var carried = CarriedCredentials.newBuilder();
    for (Stored it : stored) {
      CredentialHolderInfo holder = holder(it, paths, isBound, pairedMillis);
      carried.addHolders(holder);
      int omitted = holder.getWithheldIdsCount() - holder.getBoundLinksCount();
      if (omitted > 0 && hasAccess(it.user())) {
        omissions.accept(
            "%d credential(s) of %s, who has too many".formatted(omitted, it.user().name()));
      }
    }
    return carried.build();
  }

  private boolean hasAccess(User user) {
    return AccountExport.hasAccess(rows.caller(user), source.namespace(), source.grantees());
  }

  private CredentialHolderInfo holder(
      Stored stored, Map<String, String> paths, Predicate<Credential> isBound, long pairedMillis) {
    var holder =
        CredentialHolderInfo.newBuilder()
            .setUid(stored.user().uid())
            .addAllRevokedIds(stored.revoked());
    provider(stored.user()).ifPresent(holder::setProvider);
    boolean hasAccess = hasAccess(stored.user());
    int bytes = 0;
    for (Credential credential : stored.credentials()) {
      if (!hasAccess || bytes >= MAX_BYTES_PER_USER) {
        holder.addWithheldIds(credential.id());
        continue;
      }
      long lastUse = coarse(stored.lastUses().getOrDefault(credential.id(), 0L), pairedMillis);
      CarriedCredentialInfo info = info(credential, paths, lastUse);
      bytes += info.getSerializedSize();
      if (isBound.test(credential)) {
        holder.addBoundLinks(info).addWithheldIds(credential.id());
      } else {
        holder.addCredentials(info);
      }
    }
    return holder.build();
  }

  /// Rounds a last use down to a day, so that active devices do not keep changing the document. It
  /// stays later than the pairing, which tells the partner that the device knows it.
  private static long coarse(long usedMillis, long pairedMillis) {
    long day = usedMillis - usedMillis % Duration.ofDays(1).toMillis();
    return Math.min(usedMillis, Math.max(day, pairedMillis + Duration.ofHours(1).toMillis()));
  }

  private Stored read(StateReader view, User user) {
    List<Credential> credentials =
        KINDS.stream()
            .flatMap(kind ->
                view.scanAll(Credential.of(kind, user.name())).stream()
                    .sorted(Comparator.comparingLong(Credential::createdAtMillis)))
            .filter(this::isCarried)
            .toList();
    Map<String, Long> lastUses =
        credentials.stream()
            .filter(it -> it.kind() == CredentialKind.DEVICE)
            .flatMap(it -> view.get(Activity.keyOf(it)).stream())
            .collect(Collectors.toMap(Activity::credentialId, Activity::atMillis));
    return new Stored(
        user, credentials, CredentialRules.history(view, user.name()).ids(), lastUses);
  }

  private boolean isCarried(Credential row) {
    Namespace namespace = source.namespace();
    return grantsUserRole(row)
        && !row.terms().scope().isPrivileged()
        && row.isValidAt(nowMillis)
        && row.terms().scope().covers(namespace.name())
        && row.origin().covers(namespace.id())
        && !row.origin().home().equals(partner)
        && !isEcho(row.origin().sources());
  }

  /// An operator has no file access, and an administrator's session must end within hours.
  private boolean grantsUserRole(Credential row) {
    return row.role() == Role.USER
        || (row.role() == Role.ADMIN
            && row.kind() == CredentialKind.DEVICE
            && rows.suspension(Role.ADMIN, row.name(), nowMillis).isEmpty());
  }

  /// What a peer sent is not sent back, because it would revive what that peer has dropped since.
  private boolean isEcho(Map<Integer, String> sources) {
    return source.link().role() == MirrorConfig.Role.PEER
        && partner.equals(sources.get(source.namespace().id()));
  }

  /// Returns the paths of the scopes by the IDs of their credentials.
  private Map<String, String> paths(
      List<Stored> stored, Predicate<Credential> needed, Consumer<String> omissions) {
    List<Credential> scoped =
        stored.stream()
            .flatMap(it -> it.credentials().stream())
            .filter(it -> it.terms().scope().directory() != 0 && needed.test(it))
            .toList();
    Map<String, String> paths = new HashMap<>();
    if (scoped.isEmpty()) {
      return paths;
    }
    return shared
        .calls()
        .scan(
            source.data(),
            view -> {
              DirectoryMap map = DirectoryMap.forExport(view, source.link(), source.snapshot());
              for (Credential row : scoped) {
                var directory = new InodeId(row.terms().scope().directory());
                map.path(directory, nowMillis).ifPresent(path -> paths.put(row.id(), path));
                if (map.isTooLong(directory) && !paths.containsKey(row.id())) {
                  omissions.accept(
                      "credential %s of %s, whose directory's path is too long"
                          .formatted(row.id(), row.name()));
                }
              }
              return paths;
            });
  }

  private CarriedCredentialInfo info(Credential row, Map<String, String> paths, long lastUse) {
    var info = CarriedCredentialInfo.newBuilder().setLastActiveMillis(lastUse);
    TokenScope scope = row.terms().scope();
    Optional.ofNullable(paths.get(row.id())).ifPresent(info::setDirectory);
    // The versions of this cluster's keys mean nothing to the partner.
    Credential.Detail detail =
        switch (row.detail()) {
          case Credential.S3Key _ -> {
            info.setS3Secret(secrets.apply(row));
            yield new Credential.S3Key(new WrappedKey(0, new byte[0]));
          }
          case Credential.AccessToken token -> new Credential.AccessToken(token.hash(), 0);
          default -> row.detail();
        };
    String home = row.origin().isImported() ? row.origin().home() : rows.clusterId();
    var terms =
        new CredentialTerms(
            row.terms().note(),
            new TokenScope(
                scope.readOnly(),
                scope.namespace(),
                scope.directory(),
                scope.path().replaceFirst("^/[^/]*", "")),
            row.terms().createdBy(),
            new CredentialOrigin(home, true, Map.of()));
    var sent =
        new Credential(
            row.id(), Role.USER, "", row.createdAtMillis(), row.expiresAtMillis(), terms, detail);
    return info.setRow(ByteString.copyFrom(RowCodec.encode(sent))).build();
  }

  private Optional<CarriedProviderInfo> provider(User user) {
    Optional<ProviderAccount> own = rows.accounts().providerAccount(user.name());
    Optional<ImportedProviderAccount> imported =
        rows.accounts().importedProviderAccount(user.name());
    ProviderAccount.Standing stored =
        imported
            .map(ImportedProviderAccount::standing)
            .or(() -> own.map(ProviderAccount::standing))
            .orElse(ProviderAccount.Standing.ADMITTED);
    ProviderAccount.Standing standing =
        stored == ProviderAccount.Standing.ADMITTED
                && rows.suspension(Role.USER, user.name(), nowMillis).isPresent()
            ? ProviderAccount.Standing.NOT_ADMITTED
            : stored;
    long validUntilMillis =
        own.flatMap(it -> rows.accounts().provider().map(it::validUntilMillis))
            .or(() -> imported.map(ImportedProviderAccount::validUntilMillis))
            .orElse(0L);
    return own.map(ProviderAccount::person)
        .or(() -> imported.map(ImportedProviderAccount::person))
        .map(person ->
            CarriedProviderInfo.newBuilder()
                .setIssuer(person.issuer())
                .setSubject(person.subject())
                .setStanding(standing.number())
                .setValidUntilMillis(validUntilMillis)
                .setRevokedAtMillis(rows.accounts().originalRevocationMillis(user))
                .build());
  }
}
