package io.skerry.metadata.command.share;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.conversion.Accounts;
import io.skerry.metadata.rules.conversion.ShareConversion;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Advances the conversion of a namespace's shares of format level 1 by one page, if it is due.
///
/// @param limit maximum number of rows in the page
public record ConvertShares(long nowNanos, int namespace, Accounts accounts, int limit)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state
        .get(Namespace.key(namespace))
        .map(it -> new ShareConversion(state, it))
        .filter(ShareConversion::needsStep)
        .ifPresent(it -> it.advance(state, accounts, nowNanos, limit));
    return Outcome.done();
  }
}
