package io.skerry.metadata.rpc.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.access.CarriedAccount;
import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.proto.types.AccountKey;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What one partner has done to an account must not make another refuse the whole document.
final class AccessMessagesTest {
  private static CarriedAccount relay(List<AccountKey> keys, AccountHistory history) {
    var account = new CarriedAccount(7, keys, new LinkedAccount.Origin("alice", ""), 7, history);
    return AccessMessages.account(AccessMessages.message(account));
  }

  @Test
  void acceptsAnAccountThatHasAccumulatedKeys() {
    List<AccountKey> keys =
        IntStream.range(0, 100).mapToObj(it -> new AccountKey(false, "c" + it, 7)).toList();

    assertEquals(keys.getFirst(), relay(keys, AccountHistory.RESERVED).keys().getFirst());
  }

  @Test
  void acceptsACounterThatHasOverflowed() {
    AccountHistory history =
        AccountHistory.RESERVED.withLife(AccountHistory.advance(Integer.MAX_VALUE, false));

    assertEquals(history, relay(List.of(new AccountKey(false, "a", 7)), history).history());
  }
}
