package io.skerry.metadata.command.access;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.AccountKey;
import java.util.List;

/// Records that accounts are exported to a partner, whose links may then revoke them, and counts
/// the changes that were made to them since the last export. Idempotent.
public record RecordExport(String partner, List<AccountKey> accounts) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    AccountIndex index = new AccountIndex(state);
    for (AccountKey key : accounts) {
      index.find(List.of(key)).ifPresent(it -> state.put(index.current(it).withPartner(partner)));
    }
    return Outcome.done();
  }
}
