package io.skerry.transfer.store;

import java.io.IOException;
import java.util.Optional;

/// The users, or the groups, of a store. IDs are unsigned. Thread-safe.
public interface Accounts {
  /// Returns the ID of a name, or empty if there is no such account.
  Optional<Integer> id(String name) throws IOException;

  /// Returns the name of an ID, or empty if there is no such account.
  Optional<String> name(int id) throws IOException;
}
