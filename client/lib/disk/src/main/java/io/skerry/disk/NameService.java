package io.skerry.disk;

import java.util.Optional;
import java.util.OptionalInt;

/// The users or groups of this machine's name service, such as `/etc/passwd` or LDAP. Thread-safe.
public interface NameService {
  /// Knows no accounts.
  NameService EMPTY =
      new NameService() {
        @Override
        public Optional<String> name(int id) {
          return Optional.empty();
        }

        @Override
        public OptionalInt id(String name) {
          return OptionalInt.empty();
        }
      };

  /// Returns the name of an unsigned ID, or empty if there is no such account.
  Optional<String> name(int id);

  /// Returns the ID of a name, or empty if there is no such account.
  OptionalInt id(String name);
}
