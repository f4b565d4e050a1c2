package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Applies steps from a [CredentialImportPlanner]. Each step reads its rows again, because a local
/// revocation or the import of another link may have intervened. Idempotent.
///
/// @param partner the ID of the cluster that sent the credentials
public record ImportCredentials(long nowMillis, int namespace, String partner, List<Step> steps)
    implements Command {
  public ImportCredentials {
    steps = List.copyOf(steps);
  }

  /// One change.
  public sealed interface Step {}

  /// Lets a credential work in the namespace.
  ///
  /// @param user as planned; the step is dropped if the user has been revoked or replaced since
  /// @param credential its origin names only its home
  public record Accept(User user, Credential credential) implements Step {}

  /// Ends a credential's access to the namespace, and deletes it if that was its last.
  ///
  /// @param ended whether the partner has dropped the credential itself, not its user or directory
  public record Withdraw(RowKey<Credential> key, boolean ended) implements Step {}

  /// Repeats the partner's revocation.
  public record Revoke(RowKey<Credential> key) implements Step {}

  /// Records when the partner last saw a device.
  public record Used(Activity activity) implements Step {}

  /// Records what the partner's identity provider says about a user.
  ///
  /// @param account empty if the user is a local account there
  public record Standing(String user, Optional<ImportedProviderAccount> account) implements Step {}

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    for (Step step : steps) {
      switch (step) {
        case Accept it -> accept(state, it);
        case Withdraw it -> state.get(it.key()).ifPresent(row -> withdraw(state, row, it.ended()));
        case Revoke it ->
            state
                .get(it.key())
                .ifPresent(row ->
                    CredentialTree.around(state, row)
                        .end(state, CredentialTree.revocation(row, ""), nowMillis));
        case Used it -> {
          var _ = new RecordActivity(List.of(it.activity())).execute(state);
        }
        case Standing it -> record(state, it);
      }
    }
    return Outcome.done();
  }

  private void accept(Overlay state, Accept step) throws RejectedException {
    Credential offered = step.credential();
    if (state
            .get(User.key(offered.name()))
            .filter(it ->
                it.uid() == step.user().uid()
                    && it.revokedAtMillis() == step.user().revokedAtMillis())
            .isEmpty()
        || CredentialRules.wasRevoked(state, offered)) {
      return;
    }
    Optional<Credential> known = state.get(offered.key());
    if (known.isEmpty() && offered.kind() == CredentialKind.S3_KEY) {
      MasterKeys.requireCurrent(state, offered.wrappedSecret());
    }
    merged(known, offered, namespace, partner).ifPresent(state::put);
  }

  /// Returns the row that accepts a credential in a namespace. Empty if nothing changes, or if
  /// another credential has the same ID: its holder must not gain the namespace.
  static Optional<Credential> merged(
      Optional<Credential> known, Credential offered, int namespace, String partner) {
    if (known.isEmpty()) {
      return Optional.of(offered.withOrigin(offered.origin().with(namespace, partner)));
    }
    Credential row = known.get();
    if (!row.origin().limited()
        || !row.origin().home().equals(offered.origin().home())
        || !row.detail().equals(offered.detail())
        || row.terms().scope().readOnly() != offered.terms().scope().readOnly()
        || !row.terms().scope().namespace().equals(offered.terms().scope().namespace())) {
      return Optional.empty();
    }
    // A session is extended by its use, and a directory is translated at each import.
    long expires =
        row.kind() == CredentialKind.SESSION
            ? Math.max(row.expiresAtMillis(), offered.expiresAtMillis())
            : row.expiresAtMillis();
    Credential base = row.terms().scope().namespace().isEmpty() ? row : offered;
    return Optional.of(base.expiringAt(expires).withOrigin(row.origin().with(namespace, partner)))
        .filter(it -> !it.equals(row));
  }

  private void withdraw(Overlay state, Credential row, boolean ended) {
    CredentialOrigin rest = row.origin().without(namespace);
    boolean unrecorded = row.kind() == CredentialKind.TOKEN || row.kind() == CredentialKind.SESSION;
    if (ended
        && unrecorded
        && rest.limited()
        && rest.sources().values().stream().allMatch(partner::equals)) {
      // This is how the partner reports their revocation, and its other links may be stopped.
      CredentialRules.revoke(state, row, nowMillis);
    } else if (!rest.limited() || !rest.sources().isEmpty()) {
      state.put(row.withOrigin(rest));
    } else {
      state.delete(row.key());
    }
  }

  private void record(Overlay state, Standing step) {
    if (state.get(User.key(step.user())).isEmpty()) {
      return;
    }
    Optional<ImportedProviderAccount> known = state.get(ImportedProviderAccount.key(step.user()));
    known.flatMap(it -> unrenewedLease(state, it)).ifPresent(it -> state.delete(it.key()));
    if (step.account().isEmpty()) {
      known.ifPresent(it -> state.delete(it.key()));
      return;
    }
    ImportedProviderAccount next = step.account().get();
    Map<Integer, String> sources = new TreeMap<>();
    known.ifPresent(it -> sources.putAll(it.sources()));
    sources.putAll(next.sources());
    state.put(
        new ImportedProviderAccount(
            next.user(), next.person(), next.standing(), sources, next.validUntilMillis()));
  }

  /// Returns a local lease that would expire although the partner confirms the user.
  static Optional<ProviderAccount> unrenewedLease(StateReader state, ImportedProviderAccount row) {
    return state
        .get(ProviderAccount.key(row.person()))
        .filter(it -> it.user().equals(row.user()) && !it.isRenewing());
  }
}
