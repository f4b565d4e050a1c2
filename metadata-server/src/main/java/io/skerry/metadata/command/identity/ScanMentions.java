package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.rules.account.Mentions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Advances a data group's [Mentions#scan] by one page.
public record ScanMentions() implements Command {
  @Override
  public Outcome execute(Overlay state) {
    Mentions.scan(state);
    return Outcome.done();
  }
}
