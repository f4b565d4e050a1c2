package io.skerry.proto.types;

import java.time.Duration;
import java.util.List;

/// How people sign in through an OpenID Connect provider, and what its claims grant (ADR 0052).
/// Immutable.
///
/// @param issuer the URL in the `iss` claim
/// @param caCertificates the CAs of the provider's HTTPS certificate as PEM; empty for the JVM's
/// @param scopes empty to choose from those that the provider offers
/// @param lease how long an account works after the provider last confirmed it
public record ProviderSettings(
    String issuer,
    String clientId,
    String caCertificates,
    List<String> scopes,
    Mapping mapping,
    Duration lease) {
  /// The default and the longest lease.
  public static final Duration MAX_LEASE = Duration.ofDays(1);

  public ProviderSettings {
    scopes = List.copyOf(scopes);
  }

  /// What the values of the groups claim grant. Other values grant nothing.
  ///
  /// @param claim the name of the claim; dots select a nested one
  /// @param admission the value that a person needs to have an account
  /// @param admins the values that grant the admin role
  /// @param operators the values that grant the operator role
  public record Mapping(
      String claim,
      String admission,
      List<Group> groups,
      List<String> admins,
      List<String> operators) {
    public Mapping {
      groups = List.copyOf(groups);
      admins = List.copyOf(admins);
      operators = List.copyOf(operators);
    }

    /// Returns the highest role that these values grant.
    public Role role(List<String> values) {
      if (admins.stream().anyMatch(values::contains)) {
        return Role.ADMIN;
      }
      return operators.stream().anyMatch(values::contains) ? Role.OPERATOR : Role.USER;
    }

    /// Returns the names of the user groups that these values grant.
    public List<String> groupsOf(List<String> values) {
      return groups.stream()
          .filter(it -> values.contains(it.value()))
          .map(Group::group)
          .distinct()
          .toList();
    }

    /// Returns whether a value grants a role or a user group.
    public boolean mentions(String value) {
      return role(List.of(value)) != Role.USER || !groupsOf(List.of(value)).isEmpty();
    }
  }

  /// Makes the people who have a claim value members of a user group.
  public record Group(String value, String group) {}

  public ProviderSettings withScopes(List<String> changed) {
    return new ProviderSettings(issuer, clientId, caCertificates, changed, mapping, lease);
  }

  public ProviderSettings withMapping(Mapping changed) {
    return new ProviderSettings(issuer, clientId, caCertificates, scopes, changed, lease);
  }

  public ProviderSettings withLease(Duration changed) {
    return new ProviderSettings(issuer, clientId, caCertificates, scopes, mapping, changed);
  }
}
