package io.skerry.transport.security;

import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The identity of a certificate holder, encoded as the subject alternative name
/// `skerry://CLUSTER/ROLE/NAME`. Immutable.
public record PeerIdentity(String cluster, Role role, String name) {
  private static final int SAN_TYPE_URI = 6;

  /// Returns the URI used in certificates.
  public String uri() {
    return "skerry://" + cluster + '/' + role.label() + '/' + name;
  }

  /// Returns the form used in capabilities and audit records, such as `user/alice`.
  public String principal() {
    return role.label() + '/' + name;
  }

  /// Returns the URI that binds a certificate to a credential: `skerry://CLUSTER/KIND/ID[/SCOPE]`.
  /// A limit to certain namespaces follows the ID, as in `ID;3;7`.
  public String uri(PresentedCredential credential) {
    String uri =
        "skerry://"
            + cluster
            + '/'
            + credential.kind().label()
            + '/'
            + credential.id()
            + credential
                .namespaces()
                .map(ids ->
                    ids.stream().map(String::valueOf).collect(Collectors.joining(";", ";", "")))
                .orElse("");
    List<String> scope = credential.scope().parts();
    return scope.isEmpty() ? uri : uri + '/' + String.join("/", scope);
  }

  /// Returns the certificate's Skerry identity, if it has one.
  public static Optional<PeerIdentity> of(X509Certificate certificate) {
    return uris(certificate).stream().flatMap(uri -> parse(uri).stream()).findFirst();
  }

  /// Returns the credential for which the certificate was issued, if any.
  public static Optional<PresentedCredential> credential(X509Certificate certificate) {
    for (String uri : uris(certificate)) {
      List<String> parts = List.of(uri.split("/", -1));
      Optional<CredentialKind> kind =
          parts.size() < 5 ? Optional.empty() : Labeled.parse(CredentialKind.class, parts.get(3));
      if (kind.isPresent()) {
        TokenScope scope = TokenScope.of(parts.subList(5, parts.size()));
        List<String> fields = List.of(parts.get(4).split(";", -1));
        Optional<Set<Integer>> namespaces =
            fields.size() == 1
                ? Optional.empty()
                : Optional.of(
                    fields.stream()
                        .skip(1)
                        .filter(it -> it.matches("[0-9]{1,9}"))
                        .map(Integer::valueOf)
                        .collect(Collectors.toUnmodifiableSet()));
        return Optional.of(new PresentedCredential(kind.get(), fields.get(0), scope, namespaces));
      }
    }
    return Optional.empty();
  }

  private static List<String> uris(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(name -> name.get(0).equals(SAN_TYPE_URI))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }

  /// Parses the URI form. Returns empty if it is malformed.
  public static Optional<PeerIdentity> parse(String text) {
    URI uri;
    try {
      uri = URI.create(text);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    if (!"skerry".equals(uri.getScheme()) || uri.getHost() == null || uri.getPath() == null) {
      return Optional.empty();
    }
    String[] parts = uri.getPath().split("/", -1);
    if (parts.length != 3 || parts[2].isEmpty()) {
      return Optional.empty();
    }
    return Role.parse(parts[1]).map(role -> new PeerIdentity(uri.getHost(), role, parts[2]));
  }
}
