package io.skerry.metadata.rpc.access;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.access.AccountExport;
import io.skerry.metadata.command.access.RecordExport;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Statements;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.rpc.AccessDocument;
import io.skerry.proto.rpc.ExportAccessReply;
import io.skerry.proto.rpc.ExportAccessRequest;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.Sha256;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;

/// Builds, signs and encrypts access documents. Not thread-safe, because a document must get its
/// sequence number before a newer one is built.
final class AccessExporter {
  private static final int BATCH = 1_000;

  private final HandlerDependencies shared;
  private final List<AccessSection> sections;

  AccessExporter(HandlerDependencies shared, List<AccessSection> sections) {
    this.shared = shared;
    this.sections = sections;
  }

  ExportAccessReply export(LinkContext context, ExportAccessRequest request) {
    MirrorConfig config = context.link().config();
    boolean failback = context.link().isFormerPrimary() && context.link().isFailingBack();
    if (!failback
        && !config.role().isWritable()
        && !config.freezeReason().equals(Optional.of(MirrorConfig.FreezeReason.SWITCHOVER))) {
      throw new RpcException(
          ErrorCode.VERSION_CONFLICT,
          "this side of mirror " + context.link().name() + " is not a source");
    }
    RootGroupSnapshot rows = shared.resolver().linearizableSnapshot();
    Namespace namespace = rows.namespace(context.namespace().name()).orElse(context.namespace());
    Set<Share.Grantee> grantees =
        shared.calls().scan(context.data(), view -> AccountExport.grantees(view, namespace));
    AccountExport accounts =
        context.isLocal(rows)
            ? new AccountExport(List.of(), List.of(), List.of())
            : accounts(context, namespace, grantees);
    AccessDocument.Builder document =
        AccessDocument.newBuilder().setEpoch(config.epoch()).setFailback(failback);
    accounts.accounts().forEach(it -> document.addAccounts(AccessMessages.message(it)));
    var source =
        new AccessSource(
            namespace,
            context.data(),
            context.link(),
            rows,
            accounts.users(),
            grantees,
            request.getSnapshot());
    sections.forEach(section -> section.export(source, document));
    List<String> omissions = AccessMessages.summary(document.getOmissionsList());
    document.clearOmissions().addAllOmissions(omissions);
    long sequence =
        number(
            context,
            context.exchange(rows).exported(),
            Sha256.hex(document.build().toByteArray()),
            request.getRenumber());
    ExportAccessReply.Builder reply = ExportAccessReply.newBuilder().setSequence(sequence);
    if (sequence != request.getKnownSequence()) {
      document.setSequence(sequence).setSnapshot(request.getSnapshot());
      SignedStatement signed =
          new Statements(shared).sign(LinkContext.PURPOSE, context.side(), document.build());
      reply.setDocument(Statements.seal(context.side(), signed.toByteArray()));
    }
    return reply.build();
  }

  /// Returns an export whose counters are all stored, so that none can be sent with two meanings.
  private AccountExport accounts(
      LinkContext context, Namespace namespace, Set<Share.Grantee> grantees) {
    GroupReplica root = shared.resolver().root();
    AccountExport export =
        shared
            .calls()
            .scan(root, view -> AccountExport.of(view, namespace, grantees, context.partner()));
    List<AccountKey> keys = export.unrecorded();
    if (keys.isEmpty()) {
      return export;
    }
    keys.stream()
        .gather(Gatherers.windowFixed(BATCH))
        .forEachOrdered(batch -> submit(context, new RecordExport(context.partner(), batch)));
    export =
        shared
            .calls()
            .scan(root, view -> AccountExport.of(view, namespace, grantees, context.partner()));
    if (!export.unrecorded().isEmpty()) {
      throw RpcException.retry("the accounts changed during their export");
    }
    return export;
  }

  /// The clock keeps the numbers increasing across a restore from a backup.
  private long number(
      LinkContext context, AccessExchange.Version last, String digest, boolean renumber) {
    if (last.digest().equals(digest) && !renumber) {
      return last.sequence();
    }
    var next =
        new AccessExchange.Version(
            Math.max(last.sequence() + 1, shared.mutations().nowMillis()), digest);
    submit(context, context.record(it -> it.withExported(next)));
    return next.sequence();
  }

  private void submit(LinkContext context, Command command) {
    var _ =
        shared
            .mutations()
            .submitWithoutSession(shared.resolver().root(), context.caller(), command);
  }
}
