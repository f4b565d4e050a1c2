package io.skerry.metadata.rpc.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.access.AccountIndex;
import io.skerry.metadata.command.access.CarriedAccount;
import io.skerry.metadata.command.access.ImportAccounts;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.MentionLookup;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.auth.Statements;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.rpc.AccessDocument;
import io.skerry.proto.rpc.ImportAccessReply;
import io.skerry.proto.rpc.ImportAccessRequest;
import io.skerry.proto.types.AccountId;
import io.skerry.proto.types.AccountIdMap;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.Sha256;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Verifies and applies access documents. Not thread-safe, because a document must be applied
/// before a newer one is admitted.
final class AccessImporter {
  private static final int BATCH = 500;
  private static final String ALL = "all";

  private final HandlerDependencies shared;
  private final List<AccessSection> sections;

  AccessImporter(HandlerDependencies shared, List<AccessSection> sections) {
    this.shared = shared;
    this.sections = sections;
  }

  ImportAccessReply apply(LinkContext context, ImportAccessRequest request) {
    RequestResolver resolver = shared.resolver();
    boolean pairing =
        !context.caller().isMirror()
            || resolver.authorization().isPairing(shared.mutations().nowMillis());
    if (!pairing && request.getMergeCount() > 0) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED, "merging accounts requires a new mirror token");
    }
    AccessDocument document = open(context, request.getDocument());
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    AccessExchange before = context.exchange(rows);
    requireCurrent(context.link(), before, document);
    List<CarriedAccount> accounts =
        context.isLocal(rows)
            ? List.of()
            : document.getAccountsList().stream().map(AccessMessages::account).toList();
    if (document.getFailback()) {
      // Accounts and credentials follow when the former primary is the source again.
      return new PolicySection(shared)
          .mergeFormerPrimary(target(context, accounts, _ -> {}), document);
    }
    Set<String> notices =
        new LinkedHashSet<>(
            applyAccounts(context, document, accounts, request.getMergeList(), pairing));
    List<String> omissions = AccessMessages.summary(document.getOmissionsList());
    if (!omissions.equals(before.omissions())) {
      var _ = submit(context, context.record(it -> it.withOmissions(omissions)));
    }
    boolean complete = applySections(target(context, accounts, notices::add), document);
    recordNotices(context, List.copyOf(notices), noticeMillis(pairing));
    return ImportAccessReply.newBuilder()
        .setComplete(complete)
        .addAllNotices(notices)
        .addAllOmissions(omissions)
        .build();
  }

  private long noticeMillis(boolean pairing) {
    return pairing ? 0 : shared.mutations().nowMillis();
  }

  /// Admits the document, imports its accounts if they have changed, and returns the notices.
  private List<String> applyAccounts(
      LinkContext context,
      AccessDocument document,
      List<CarriedAccount> accounts,
      List<String> merge,
      boolean pairing) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    AccessExchange.Version before = context.exchange(rows).imported();
    String digest =
        Sha256.hex(
            AccessDocument.newBuilder()
                .addAllAccounts(document.getAccountsList())
                // A higher format level stores more of the same accounts.
                .setEpoch(rows.formatLevel())
                .build()
                .toByteArray());
    boolean changed = !before.digest().equals(digest) || !merge.isEmpty();
    if (changed || before.sequence() != document.getSequence()) {
      recordImport(context, document, changed ? "" : digest);
    }
    List<String> notices = new ArrayList<>();
    if (changed) {
      if (pairing && before.sequence() == 0 && !context.isLocal(rows)) {
        notices.add(
            "admin (uid 0) of %s is merged with the local one, for the ownership of files only"
                .formatted(context.link().config().peer().siteName()));
      }
      Audit.recordChange(
          "ImportAccess /%s %s merge=%s"
              .formatted(
                  context.namespace().name(),
                  context.link().id(),
                  RequestMapper.sanitize(merge.toString())),
          () -> notices.addAll(importAccounts(context, accounts, merge, noticeMillis(pairing))));
      recordImport(context, document, digest);
    }
    return notices;
  }

  private AccessDocument open(LinkContext context, ByteString sealed) {
    byte[] signed =
        new Statements(shared)
            .unseal(sealed)
            .orElseThrow(() ->
                new RpcException(
                    ErrorCode.VERSION_CONFLICT,
                    "the accounts were not encrypted for this cluster's current key"));
    try {
      return AccessDocument.parseFrom(
          Statements.verify(LinkContext.PURPOSE, context.side(), SignedStatement.parseFrom(signed))
              .getPayload());
    } catch (InvalidProtocolBufferException e) {
      throw RpcException.invalid("the access document is malformed");
    }
  }

  private static void requireCurrent(Mirror link, AccessExchange before, AccessDocument document) {
    boolean failback = document.getFailback();
    if (failback
        ? link.role() != MirrorConfig.Role.PRIMARY || !link.isFailingBack()
        : link.role() != MirrorConfig.Role.REPLICA && link.role() != MirrorConfig.Role.PEER) {
      throw new RpcException(
          ErrorCode.VERSION_CONFLICT,
          "this side of mirror %s is not %s"
              .formatted(link.name(), failback ? "failing back" : "a replica"));
    }
    if ((!failback && document.getEpoch() < link.config().epoch())
        || document.getSequence() < before.imported().sequence()) {
      throw new RpcException(
          ErrorCode.VERSION_CONFLICT,
          "the accounts of %s are older than those that were imported before; check its clock"
              .formatted(link.config().peer().siteName()));
    }
  }

  private void recordImport(LinkContext context, AccessDocument document, String digest) {
    var version = new AccessExchange.Version(document.getSequence(), digest);
    var _ = submit(context, context.record(it -> it.withImported(version)));
  }

  private void recordNotices(LinkContext context, List<String> notices, long atMillis) {
    AccessExchange stored = context.exchange(shared.resolver().snapshot());
    if (!stored.withNotices(notices, atMillis).equals(stored)) {
      var _ = submit(context, context.record(it -> it.withNotices(notices, atMillis)));
    }
  }

  private List<String> importAccounts(
      LinkContext context, List<CarriedAccount> accounts, List<String> merge, long noticeMillis) {
    var partner =
        new ImportAccounts.Partner(
            context.partner(),
            context.link().config().peer().siteName(),
            name -> merge.contains(name) || merge.contains(ALL),
            !merge.isEmpty() && onlyReceivesFrom(context.partner()));
    Map<Integer, List<AccountKey>> groups = new TreeMap<>();
    accounts.stream().filter(CarriedAccount::isGroup).forEach(it -> groups.put(it.id(), it.keys()));
    MentionedIds mentioned = mentioned(context, accounts);
    List<String> notices = new ArrayList<>();
    for (List<CarriedAccount> batch :
        accounts.stream()
            .sorted(CarriedAccount.IMPORT_ORDER)
            .gather(Gatherers.windowFixed(BATCH))
            .toList()) {
      List<String> more =
          submit(
                  context,
                  new ImportAccounts(
                      shared.mutations().nowMillis(), partner, batch, groups, mentioned))
              .stepErrors();
      // A repetition after a failure would not report them again.
      recordNotices(context, more, noticeMillis);
      notices.addAll(more);
    }
    merge.stream()
        .filter(name -> !name.equals(ALL) && !name.equals("admin"))
        .filter(name -> !isMerged(context, name))
        .forEach(name ->
            notices.add(
                RequestMapper.sanitize(name)
                    + " was not merged; both sites need an account of that name,"
                    + " and the source's needs access to the namespace"));
    return notices;
  }

  /// Reads the data groups only if an account needs an ID, so that revocations do not wait for
  /// them.
  private MentionedIds mentioned(LinkContext context, List<CarriedAccount> accounts) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    if (accounts.stream()
        .map(it -> it.keys().getFirst())
        .allMatch(key ->
            key.home().equals(rows.clusterId()) || rows.accounts().linkedId(key).isPresent())) {
      return MentionedIds.UNKNOWN;
    }
    return new MentionLookup(shared)
        .except(
            linksTo(context.partner())
                .filter(it -> it.role() == MirrorConfig.Role.REPLICA)
                .map(Mirror::namespace)
                .collect(Collectors.toSet()));
  }

  private boolean onlyReceivesFrom(String partner) {
    return linksTo(partner).allMatch(it -> it.role() == MirrorConfig.Role.REPLICA);
  }

  private Stream<Mirror> linksTo(String partner) {
    return shared.resolver().groups().data().stream()
        .flatMap(group -> shared.calls().read(group, view -> view.scanAll(Mirror.all())).stream())
        .filter(it -> it.config().peer().clusterId().equals(partner));
  }

  private boolean isMerged(LinkContext context, String name) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    return rows.accounts()
        .user(name)
        .flatMap(it -> rows.accounts().linkedAccount(false, it.uid()))
        .or(() ->
            rows.accounts()
                .userGroup(name)
                .flatMap(it -> rows.accounts().linkedAccount(true, it.gid())))
        .filter(it -> it.keys().size() > 1 && it.partners().contains(context.partner()))
        .isPresent();
  }

  private AccessTarget target(
      LinkContext context, List<CarriedAccount> accounts, Consumer<String> notices) {
    AccountIndex index = shared.calls().scan(shared.resolver().root(), AccountIndex::new);
    RootGroupSnapshot rows = shared.resolver().snapshot();
    Map<Integer, User> users = new TreeMap<>();
    for (CarriedAccount account : accounts) {
      index.userSharedWith(context.partner(), account).ifPresent(it -> users.put(account.id(), it));
    }
    List<AccountId> sent =
        accounts.stream().map(it -> new AccountId(it.id(), "", it.keys())).toList();
    AccountIdMap ids =
        context.isLocal(rows)
            ? AccountIdMap.IDENTITY
            : AccountIdMap.between(
                sent,
                index.ids(),
                switch (context.link().role()) {
                  case PEER -> AccountIdMap.Flow.BOTH_WAYS;
                  case REPLICA -> AccountIdMap.Flow.TO_TARGET;
                  default -> AccountIdMap.Flow.NONE;
                });
    Namespace namespace = rows.namespace(context.namespace().name()).orElse(context.namespace());
    return new AccessTarget(namespace, context.data(), context.link(), ids, users, notices);
  }

  /// One section's failure must not hold back the revocations in another.
  private boolean applySections(AccessTarget target, AccessDocument document) {
    List<RpcException> failures = new ArrayList<>();
    boolean complete = true;
    for (AccessSection section : sections) {
      try {
        complete &= section.apply(target, document);
      } catch (RpcException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return complete;
  }

  private Outcome.Done submit(LinkContext context, Command command) {
    return shared
        .mutations()
        .submitWithoutSession(shared.resolver().root(), context.caller(), command)
        .outcome();
  }
}
