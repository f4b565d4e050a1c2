package io.skerry.metadata.rpc.access;

import io.skerry.metadata.codec.AccountRows;
import io.skerry.metadata.command.access.CarriedAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.rpc.CarriedAccountInfo;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.wire.AccountMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Converts the accounts of an access document. Every stored account must pass the receiver's
/// validation, or one partner could stop the exchange with another.
final class AccessMessages {
  private static final int MAX_KEYS = 64;
  private static final int MAX_LINES = 20;
  private static final int MAX_LINE_CHARS = 300;
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
  private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private AccessMessages() {}

  /// Returns a bounded number of short, printable lines. Idempotent.
  static List<String> summary(List<String> lines) {
    List<String> result = new ArrayList<>();
    int shown = lines.size() > MAX_LINES ? MAX_LINES - 1 : lines.size();
    for (String line : lines.subList(0, shown)) {
      result.add(
          UNPRINTABLE
              .matcher(line.substring(0, Math.min(line.length(), MAX_LINE_CHARS)))
              .replaceAll("?"));
    }
    if (shown < lines.size()) {
      result.add("and " + (lines.size() - shown) + " more");
    }
    return result;
  }

  static CarriedAccountInfo message(CarriedAccount account) {
    return CarriedAccountInfo.newBuilder()
        .setId(account.id())
        .addAllKeys(AccountMessages.messages(account.keys().stream().limit(MAX_KEYS).toList()))
        .setName(account.origin().name())
        .setSite(account.origin().site())
        .setGid(account.gid())
        .setChosenId(account.chosenId())
        .setHistory(AccountRows.message(account.history()))
        .build();
  }

  /// @throws RpcException `INVALID_ARGUMENT` for what no correct cluster sends
  static CarriedAccount account(CarriedAccountInfo info) {
    try {
      var account =
          new CarriedAccount(
              info.getId(),
              AccountMessages.keys(info.getKeysList()),
              new LinkedAccount.Origin(info.getName(), info.getSite()),
              info.getGid(),
              AccountRows.history(info.getHistory()),
              info.getChosenId());
      if (!info.getName().isEmpty()) {
        AccountName.requireAccount(info.getName());
      }
      if (isValid(account)) {
        return account;
      }
    } catch (IllegalArgumentException | RejectedException e) {
      // Refused like any other malformed account.
    }
    throw RpcException.invalid("the partner sent a malformed account");
  }

  private static boolean isValid(CarriedAccount account) {
    String site = account.origin().site();
    return account.id() != 0
        && !account.keys().isEmpty()
        && account.keys().size() <= MAX_KEYS
        && account.keys().stream()
            .allMatch(it ->
                it.isGroup() == account.isGroup()
                    && it.id() != 0
                    && CLUSTER_ID.matcher(it.home()).matches())
        && (site.isEmpty() || PartnerSite.isValidName(site))
        && account.history().ranges().stream().noneMatch(it -> it.contains(0));
  }
}
