package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.proto.mirror.AccountHistoryInfo;
import io.skerry.proto.stored.AccessExchangeRow;
import io.skerry.proto.stored.LinkedAccountRow;
import io.skerry.proto.wire.AccountMessages;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts the records of the accounts that mirror links carry to and from protobuf.
public final class AccountRows {
  private AccountRows() {}

  static MessageLite encode(LinkedAccount r) {
    return LinkedAccountRow.newBuilder()
        .setId(r.id())
        .addAllKeys(AccountMessages.messages(r.keys()))
        .setHomeName(r.origin().name())
        .setHomeSite(r.origin().site())
        .addAllPartners(r.partners())
        .setHistory(message(r.history()))
        .setSeenName(r.seen().name())
        .setSeenRevokedAtMillis(r.seen().revokedAtMillis())
        .build();
  }

  static LinkedAccount decode(LinkedAccountRow r) {
    return new LinkedAccount(
        r.getId(),
        AccountMessages.keys(r.getKeysList()),
        new LinkedAccount.Origin(r.getHomeName(), r.getHomeSite()),
        r.getPartnersList(),
        history(r.getHistory()),
        new LinkedAccount.Seen(r.getSeenName(), r.getSeenRevokedAtMillis()));
  }

  public static AccountHistoryInfo message(AccountHistory history) {
    AccountHistoryInfo.Builder info =
        AccountHistoryInfo.newBuilder()
            .setLife(history.life())
            .setRevokedAtMillis(history.revokedAtMillis())
            .setRangesVersion(history.rangesVersion());
    history
        .memberships()
        .forEach((gid, count) -> info.addMembershipsBuilder().setGid(gid).setCounter(count));
    history
        .ranges()
        .forEach(
            it -> info.addImpersonationRangesBuilder().setFirst(it.first()).setLast(it.last()));
    return info.build();
  }

  /// @throws IllegalArgumentException if a range is invalid
  public static AccountHistory history(AccountHistoryInfo info) {
    SortedMap<Integer, Integer> memberships = new TreeMap<>();
    info.getMembershipsList().forEach(it -> memberships.put(it.getGid(), it.getCounter()));
    return new AccountHistory(
        info.getLife(),
        info.getRevokedAtMillis(),
        memberships,
        info.getRangesVersion(),
        info.getImpersonationRangesList().stream()
            .map(it -> new IdRange(it.getFirst(), it.getLast()))
            .toList());
  }

  static MessageLite encode(AccessExchange r) {
    AccessExchangeRow.Builder row =
        AccessExchangeRow.newBuilder()
            .setNamespace(r.namespace())
            .setLink(r.link())
            .setExportedSequence(r.exported().sequence())
            .setExportedDigest(r.exported().digest())
            .setImportedSequence(r.imported().sequence())
            .setImportedDigest(r.imported().digest())
            .addAllOmissions(r.omissions());
    if (!r.baseline().equals(AccessExchange.Baseline.NONE)) {
      row.setBaseline(PolicyMessages.message(r.baseline().policy()))
          .setBaselineVersion(r.baseline().version());
    }
    r.notices()
        .forEach(it -> row.addNoticesBuilder().setText(it.text()).setAtMillis(it.atMillis()));
    return row.build();
  }

  static AccessExchange decode(AccessExchangeRow r) {
    return new AccessExchange(
        r.getNamespace(),
        r.getLink(),
        new AccessExchange.Version(r.getExportedSequence(), r.getExportedDigest()),
        new AccessExchange.Version(r.getImportedSequence(), r.getImportedDigest()),
        r.getNoticesList().stream()
            .map(it -> new AccessExchange.Notice(it.getText(), it.getAtMillis()))
            .toList(),
        r.getOmissionsList(),
        r.hasBaseline()
            ? new AccessExchange.Baseline(
                PolicyMessages.policy(r.getBaseline()), r.getBaselineVersion())
            : AccessExchange.Baseline.NONE);
  }
}
