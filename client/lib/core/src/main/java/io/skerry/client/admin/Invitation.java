package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Secret;
import io.skerry.proto.types.Spelling;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.JoinToken;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The result of [ClusterAdmin#invite] or [ClusterAdmin#inviteDevice].
///
/// @param user the account, with all its groups
/// @param newUser whether the account was created
/// @param addedTo the groups of which the user was not yet a member
/// @param newGroups those of them that were created
/// @param token the join token, which is a secret
/// @param link signs in a browser with that token instead; empty without a shared console
/// @param expires when the token expires, by the caller's clock
public record Invitation(
    UserAccount user,
    boolean newUser,
    List<String> addedTo,
    List<NewGroup> newGroups,
    String token,
    Optional<String> link,
    Instant expires)
    implements Secret {

  /// A group that did not exist.
  ///
  /// @param suggestion a remark for the user if the name resembles that of an existing group, as
  ///   from [Spelling#suggestion]; otherwise empty
  public record NewGroup(String name, String suggestion) {}

  public Invitation {
    addedTo = List.copyOf(addedTo);
    newGroups = List.copyOf(newGroups);
  }

  /// Creates the join token once the user exists.
  interface TokenSource {
    String create() throws SkerryException;
  }

  /// The server decides whether the name is free, before anything else is changed.
  static Invitation ofNewUser(
      ClusterAdmin cluster, NewUser wanted, Duration ttl, TokenSource tokens)
      throws SkerryException {
    UserAccount user = cluster.createUser(wanted.name(), wanted.uid(), List.of());
    try {
      List<String> added =
          wanted.groups().stream().distinct().filter(it -> !it.equals(wanted.name())).toList();
      List<NewGroup> created = new ArrayList<>();
      if (!added.isEmpty()) {
        List<String> known = cluster.groups().stream().map(UserGroup::name).toList();
        for (String group : added) {
          if (!known.contains(group)) {
            cluster.createGroup(group, 0);
            created.add(new NewGroup(group, Spelling.suggestion(group, known)));
          }
        }
        user = cluster.setUserGroups(wanted.name(), added);
      }
      Instant expires = expiry(ttl);
      String token = tokens.create();
      return new Invitation(
          user, true, added, created, token, cluster.credentials().signInLink(token), expires);
    } catch (SkerryException e) {
      // The corrected request must find the name free.
      if (e.errorCode() == ErrorCode.INVALID_ARGUMENT) {
        cluster.deleteUser(wanted.name());
      }
      throw e;
    }
  }

  static Invitation ofDevice(ClusterAdmin cluster, String name, Duration ttl, TokenSource tokens)
      throws SkerryException {
    Instant expires = expiry(ttl);
    String token = tokens.create();
    UserAccount user =
        cluster.findUser(name).orElseThrow(() -> SkerryException.of(ErrorCode.NOT_FOUND, name));
    return new Invitation(
        user, false, List.of(), List.of(), token, cluster.credentials().signInLink(token), expires);
  }

  private static Instant expiry(Duration ttl) {
    return Instant.now().plus(ttl).truncatedTo(ChronoUnit.SECONDS);
  }

  /// Returns whether a join token names only loopback addresses, which no other machine can use.
  public static boolean isLoopbackOnly(String token) {
    return JoinToken.parse(token).servers().stream().allMatch(Invitation::isLoopback);
  }

  private static boolean isLoopback(String server) {
    HostPort address = HostPort.parse(server);
    return address
        .literal()
        .map(InetAddress::isLoopbackAddress)
        .orElseGet(() -> address.host().equals("localhost"));
  }

  /// Omits the token.
  @Override
  public String toString() {
    return "invitation of " + user.name();
  }
}
