package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import java.util.regex.Pattern;

/// Records the URL of a gateway in the row of its device, so that revocation withdraws it.
///
/// A gateway keeps the kind of service that it registers first, which is the one that its
/// administrator started. Otherwise an S3 gateway could redirect invitations and share links.
///
/// @param certificate the self-signed certificate of an S3 endpoint, in PEM; may be empty
/// @param console whether the URL is that of a shared console, not of S3
public record RegisterGateway(
    long nowMillis, RowKey<Credential> device, String endpoint, String certificate, boolean console)
    implements Command {
  /// Strict, because users paste the URL into configuration files and shells.
  private static final Pattern URL =
      Pattern.compile(
          "https?://([\\w.-]{1,253}|\\[[0-9a-fA-F:.]{2,45}])(:\\d{1,5})?(/[\\w./-]{0,200})?");

  private static final Pattern CERTIFICATE =
      Pattern.compile(
          "(-----BEGIN CERTIFICATE-----\n[A-Za-z0-9+/=\n]{1,4096}-----END CERTIFICATE-----\n)?");

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (!URL.matcher(endpoint).matches()) {
      throw RejectedException.invalid(
          "An endpoint must have the form http[s]://HOST[:PORT][/PATH]");
    }
    if (!CERTIFICATE.matcher(certificate).matches()) {
      throw RejectedException.invalid(
          "An endpoint's certificate must be one PEM block of at most 4 KiB");
    }
    Credential gateway = state.require(device, ErrorCode.UNAUTHENTICATED);
    Credential.Device old = (Credential.Device) gateway.detail();
    String own = console ? old.consoleUrl() : old.endpoint();
    String other = console ? old.endpoint() : old.consoleUrl();
    if (own.isEmpty() && !other.isEmpty()) {
      throw RejectedException.notPermitted(
          "This identity belongs to %s; create another with: skerry token create gateway NAME"
              .formatted(console ? "an S3 gateway" : "a shared console"));
    }
    boolean storesCertificates =
        state
            .get(ClusterIdentity.singletonKey())
            .filter(it -> it.formatLevel() >= FormatLevel.RELEASE_0_2)
            .isPresent();
    state.put(
        gateway.withDetail(
            console
                ? new Credential.Device(
                    "", "", endpoint.replaceFirst("/+$", ""), nowMillis, old.keyHash())
                : new Credential.Device(
                    endpoint,
                    storesCertificates ? certificate : "",
                    "",
                    nowMillis,
                    old.keyHash())));
    return Outcome.done();
  }
}
