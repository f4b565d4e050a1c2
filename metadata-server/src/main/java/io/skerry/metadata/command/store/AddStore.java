package io.skerry.metadata.command.store;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Registers an external store. The outcome carries its ID. Succeeds without a change, and without
/// an ID, if a store has the same definition. A removed store at the same location gets its ID
/// back, so that data that was abandoned there becomes readable again.
///
/// @param store its URL and endpoint must be valid and canonical. Its ID is 0, except to give an
///   existing store a new location; the outcome then has no ID.
public record AddStore(Caller caller, ExternalStore store) implements ClientCommand.Administration {
  /// Every chunk has at most one copy per store, and every server monitors all stores.
  private static final int MAX_STORES = 16;

  /// The value of the namespace setting `store` that turns tiering off.
  private static final String NONE = "none";

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (check(state).isPresent()) {
      return Outcome.done();
    }
    if (store.id() != 0) {
      state.put(store);
      return Outcome.done();
    }
    Optional<ExternalStore> removed = predecessor(state);
    long id = removed.isPresent() ? removed.get().id() : state.next(Counter.Kind.STORE, 0);
    state.put(withId(Math.toIntExact(id)));
    return Outcome.done(id);
  }

  /// Checks that the command would succeed, and returns the store with this definition, if any.
  public Optional<ExternalStore> check(StateReader state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    AccountName.requireNamespace(store.name());
    if (store.name().equals(NONE)) {
      throw invalid("\"none\" cannot name a store, because store=none turns tiering off");
    }
    List<ExternalStore> others = new ArrayList<>(state.scanAll(ExternalStore.all()));
    others.removeIf(ExternalStore::removed);
    if (store.id() != 0 && !others.removeIf(it -> it.id() == store.id())) {
      throw invalid("store " + store.name() + " was removed");
    }
    for (ExternalStore other : others) {
      if (other.equals(withId(other.id()))) {
        return Optional.of(other);
      }
      if (other.name().equals(store.name())) {
        throw new RejectedException(
            ErrorCode.ALREADY_EXISTS,
            "store %s already exists with another definition; see: %s"
                .formatted(other.name(), ShellCommand.of("skerry store show %s", other.name())));
      }
      if (hasSameLocation(other)) {
        throw new RejectedException(
            ErrorCode.ALREADY_EXISTS, store.url() + " is already added as store " + other.name());
      }
    }
    if (others.size() >= MAX_STORES) {
      throw invalid("a cluster can have at most " + MAX_STORES + " stores");
    }
    return Optional.empty();
  }

  /// Returns the store with the same name and site, if it is at another location.
  public Optional<ExternalStore> relocated(StateReader state) {
    return state.scanAll(ExternalStore.all()).stream()
        .filter(it -> !it.removed() && it.name().equals(store.name()))
        .filter(it -> it.site().equals(store.site()) && !it.equals(withId(it.id())))
        .findFirst();
  }

  /// Returns the store that is or was at the same location.
  public Optional<ExternalStore> predecessor(StateReader state) {
    return state.scanAll(ExternalStore.all()).stream().filter(this::hasSameLocation).findFirst();
  }

  private boolean hasSameLocation(ExternalStore other) {
    return other.url().equals(store.url()) && other.endpoint().equals(store.endpoint());
  }

  public ExternalStore withId(int id) {
    return new ExternalStore(
        id, store.name(), store.url(), store.endpoint(), store.region(), store.site(), false);
  }
}
