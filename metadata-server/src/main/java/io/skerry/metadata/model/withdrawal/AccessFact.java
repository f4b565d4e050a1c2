package io.skerry.metadata.model.withdrawal;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.stream.Stream;

/// The most access that one subject may have since a change. A later fact about the same subject
/// replaces an earlier one, which is how a new grant survives the replay of a withdrawal.
///
/// Accounts are named rather than numbered, because an administrator can change a uid.
public sealed interface AccessFact {
  /// The types of facts. The numbers are persisted.
  enum Kind {
    SHARE(1),
    CREDENTIAL(2),
    USER_REVOCATION(3),
    ACCOUNT(4),
    MEMBERSHIP(5),
    IMPERSONATION(6),
    GRANT(7),
    LINKS(8),
    NODE_REVOCATION(9),
    PROVIDER_CLAIMS(10),
    PROVIDER_RULE(11),
    PROVIDER(12),
    KEY_CHANGE(13);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      return EnumNumbers.find(values(), Kind::number, number, "kind of withdrawal");
    }
  }

  /// What a fact is about.
  record Subject(Kind kind, List<String> names) {
    static Subject of(Kind kind, Object... names) {
      return new Subject(kind, Stream.of(names).map(String::valueOf).toList());
    }
  }

  Subject subject();

  /// A share was removed. Its ID is never used again.
  record ShareEnded(long id) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.SHARE, id);
    }
  }

  /// A credential or an unused join token was revoked.
  ///
  /// @param holder see [Credential#holder]
  /// @param expiresAtMillis the fact is dropped some time after this
  /// @param withDependents whether what was created from the credential ended with it
  /// @param spared the ID of the dependent from which the user revoked it; may be empty
  record CredentialEnded(
      String id, String holder, long expiresAtMillis, boolean withDependents, String spared)
      implements AccessFact {
    public static Subject subjectOf(String id, String holder) {
      return Subject.of(Kind.CREDENTIAL, id, holder);
    }

    @Override
    public Subject subject() {
      return subjectOf(id, holder);
    }
  }

  /// All that a user or a mirror identity obtained up to a time was revoked.
  record UserRevoked(String user, long atMillis) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.USER_REVOCATION, user);
    }
  }

  /// A user or user group was created or deleted.
  record Account(boolean isGroup, String name, int id, boolean exists) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.ACCOUNT, isGroup, name, id);
    }
  }

  /// A user joined or left a supplementary group.
  record Membership(String user, String group, boolean member) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.MEMBERSHIP, user, group);
    }
  }

  /// The uids that a user may impersonate.
  record Impersonation(String user, List<IdRange> ranges) implements AccessFact {
    public Impersonation {
      ranges = List.copyOf(ranges);
    }

    @Override
    public Subject subject() {
      return Subject.of(Kind.IMPERSONATION, user);
    }
  }

  /// A role in a namespace.
  ///
  /// @param name the name of the namespace
  /// @param account the user or user group; empty for everybody
  record Grant(int namespace, String name, boolean isGroup, String account, NamespaceRole role)
      implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.GRANT, namespace, name, isGroup, account);
    }
  }

  /// Whether a namespace allows share links.
  ///
  /// @param name the name of the namespace
  record Links(int namespace, String name, boolean allowed) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.LINKS, namespace, name);
    }
  }

  /// The certificates that a storage node or worker obtained up to a time were revoked.
  record NodeRevoked(String name, long atMillis) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.NODE_REVOCATION, name);
    }
  }

  /// What the identity provider last said about a user, which decides the user's cluster role.
  ///
  /// @param person the subject at the provider; empty if the user became a local account
  record ProviderClaims(
      String user, String person, ProviderAccount.Standing standing, List<String> values)
      implements AccessFact {
    public ProviderClaims {
      values = List.copyOf(values);
    }

    public static Subject subjectOf(String user) {
      return Subject.of(Kind.PROVIDER_CLAIMS, user);
    }

    @Override
    public Subject subject() {
      return subjectOf(user);
    }
  }

  /// Whether the provider's mapping grants something for a claim value.
  ///
  /// @param role `ADMIN` or `OPERATOR`, or `USER` for the membership of `group`
  record ProviderRule(String value, Role role, String group, boolean mapped) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.PROVIDER_RULE, value, role.label(), group);
    }
  }

  /// Which people the identity provider admits.
  ///
  /// @param issuer empty if the provider was removed
  record Provider(String issuer, String claim, String admission) implements AccessFact {
    public static final Provider REMOVED = new Provider("", "", "");

    @Override
    public Subject subject() {
      return Subject.of(Kind.PROVIDER);
    }
  }

  /// A key was rotated or erased. That needs new keys or destroys data, so it is not replayed but
  /// reported to the administrator.
  ///
  /// @param command repeats the change
  record KeyChange(String command) implements AccessFact {
    @Override
    public Subject subject() {
      return Subject.of(Kind.KEY_CHANGE, command);
    }
  }
}
