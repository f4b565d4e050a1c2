package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.CredentialKind;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Advances the last activity of credentials and of their users. The first use of a credential
/// deletes the rows of its holder's former ones, which bounds the table.
public record RecordActivity(List<Activity> uses) implements Command {
  public RecordActivity {
    uses = List.copyOf(uses);
  }

  @Override
  public Outcome execute(Overlay state) {
    Set<String> grown = new LinkedHashSet<>();
    for (Activity use : uses) {
      if (isObsolete(state, use)) {
        continue;
      }
      if (use.kind().isPresent() && advance(state, use)) {
        grown.add(use.holder());
      }
      // The visitor of a link is not its creator.
      if (!use.kind().equals(Optional.of(CredentialKind.LINK))
          && state.get(User.key(use.holder())).isPresent()) {
        var _ = advance(state, Activity.ofUser(use.holder(), use.atMillis()));
      }
    }
    grown.stream()
        .flatMap(holder -> state.scanAll(Activity.of(holder)).stream())
        .filter(row -> isObsolete(state, row))
        .forEach(row -> state.delete(row.key()));
    return Outcome.done();
  }

  private static boolean isObsolete(Overlay state, Activity row) {
    return row.credential().filter(key -> state.get(key).isEmpty()).isPresent();
  }

  /// Returns whether the row is new.
  private static boolean advance(Overlay state, Activity row) {
    Optional<Activity> previous = state.get(row.key());
    if (previous.filter(it -> it.atMillis() >= row.atMillis()).isEmpty()) {
      state.put(row);
    }
    return previous.isEmpty();
  }
}
