package io.skerry.proto.wire;

import io.skerry.proto.mirror.AccountKeyInfo;
import io.skerry.proto.types.AccountKey;
import java.util.List;

/// Converts the keys of accounts to and from protobuf.
public final class AccountMessages {
  private AccountMessages() {}

  public static List<AccountKeyInfo> messages(List<AccountKey> keys) {
    return keys.stream()
        .map(it ->
            AccountKeyInfo.newBuilder()
                .setGroup(it.isGroup())
                .setHome(it.home())
                .setId(it.id())
                .build())
        .toList();
  }

  public static List<AccountKey> keys(List<AccountKeyInfo> messages) {
    return messages.stream()
        .map(it -> new AccountKey(it.getGroup(), it.getHome(), it.getId()))
        .toList();
  }
}
