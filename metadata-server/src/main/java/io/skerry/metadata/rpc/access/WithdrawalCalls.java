package io.skerry.metadata.rpc.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.metadata.codec.CodecException;
import io.skerry.metadata.codec.WithdrawalRows;
import io.skerry.metadata.command.access.CarriedWithdrawals;
import io.skerry.metadata.command.access.ImportWithdrawals;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Statements;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.rpc.ExportWithdrawalsReply;
import io.skerry.proto.rpc.ExportWithdrawalsRequest;
import io.skerry.proto.rpc.ImportWithdrawalsReply;
import io.skerry.proto.rpc.ImportWithdrawalsRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import java.util.List;

/// Carries the withdrawal log over a mirror link, in both directions whatever the roles of its
/// sides. Thread-safe.
record WithdrawalCalls(HandlerDependencies shared) {
  private static final String PURPOSE = "withdrawals";
  private static final int PAGE_SIZE = 1_000;

  ExportWithdrawalsReply export(ExportWithdrawalsRequest request) {
    LinkContext context = LinkContext.resolve(shared, request.getLink());
    var received = new WithdrawalPosition(request.getTimeline(), request.getSequence());
    var reply = ExportWithdrawalsReply.newBuilder();
    if (!isCarried(context)) {
      return reply.build();
    }
    WithdrawalSegment page =
        shared
            .calls()
            .scan(
                shared.resolver().root(),
                view -> CarriedWithdrawals.export(view, link(context), received, PAGE_SIZE));
    if (!page.to().equals(received)) {
      SignedStatement signed =
          new Statements(shared).sign(PURPOSE, context.side(), WithdrawalRows.message(page));
      reply.setPage(Statements.seal(context.side(), signed.toByteArray()));
    }
    return reply.build();
  }

  ImportWithdrawalsReply apply(ImportWithdrawalsRequest request) {
    LinkContext context = LinkContext.resolve(shared, request.getLink());
    GroupReplica root = shared.resolver().root();
    if (!isCarried(context)) {
      return ImportWithdrawalsReply.getDefaultInstance();
    }
    if (!request.getPage().isEmpty()) {
      importPage(context, open(context, request.getPage()));
    }
    String mark = WithdrawalMark.received(context.namespace().id(), context.link().id());
    WithdrawalPosition received = root.readApplied(view -> WithdrawalLog.mark(view, mark));
    return ImportWithdrawalsReply.newBuilder()
        .setAccepts(true)
        .setTimeline(received.timeline())
        .setSequence(received.sequence())
        .build();
  }

  private void importPage(LinkContext context, WithdrawalSegment page) {
    GroupReplica root = shared.resolver().root();
    long now = shared.mutations().nowMillis();
    var command = new ImportWithdrawals(now, link(context), page);
    GroupCalls.Applied applied =
        shared.mutations().submitWithoutSession(root, context.caller(), command);
    if (applied.id() > 0) {
      Audit.record(
          context.caller().principal(),
          "ImportWithdrawals /%s %s count=%d"
              .formatted(context.namespace().name(), context.link().id(), applied.id()),
          "done");
    }
    List<String> notices = applied.outcome().stepErrors();
    if (!notices.isEmpty()) {
      var _ =
          shared
              .mutations()
              .submitWithoutSession(
                  root, context.caller(), context.record(it -> it.withNotices(notices, now)));
    }
  }

  private static ImportWithdrawals.Link link(LinkContext context) {
    Mirror row = context.link();
    long paired = context.side().requirePartner().pairedMillis();
    return new ImportWithdrawals.Link(
        row.namespace(), row.id(), row.role(), row.config().peer(), paired);
  }

  private boolean isCarried(LinkContext context) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    return rows.formatLevel() >= FormatLevel.RELEASE_0_2
        && !context.isLocal(rows)
        && context.side().partner().isPresent();
  }

  private WithdrawalSegment open(LinkContext context, ByteString sealed) {
    byte[] signed =
        new Statements(shared)
            .unseal(sealed)
            .orElseThrow(() ->
                new RpcException(
                    ErrorCode.VERSION_CONFLICT,
                    "the withdrawals were not encrypted for this cluster's current key"));
    try {
      return WithdrawalRows.decode(
          Statements.verify(PURPOSE, context.side(), SignedStatement.parseFrom(signed))
              .getPayload()
              .toByteArray());
    } catch (InvalidProtocolBufferException | CodecException e) {
      throw RpcException.invalid("the withdrawals are malformed");
    }
  }
}
