package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.regex.Pattern;

/// Records the URL of a gateway in the row of its device, so that revocation withdraws it.
///
/// @param console whether the URL is that of a shared console, not of S3
public record RegisterGateway(
    long nowMillis, RowKey<Credential> device, String endpoint, boolean console)
    implements Command {
  /// Strict, because users paste the URL into configuration files and shells.
  private static final Pattern URL =
      Pattern.compile(
          "https?://([\\w.-]{1,253}|\\[[0-9a-fA-F:.]{2,45}])(:\\d{1,5})?(/[\\w./-]{0,200})?");

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (!URL.matcher(endpoint).matches()) {
      throw RejectedException.invalid(
          "An endpoint must have the form http[s]://HOST[:PORT][/PATH]");
    }
    Credential gateway = state.require(device, ErrorCode.UNAUTHENTICATED);
    Credential.Device old = (Credential.Device) gateway.detail();
    state.put(
        gateway.withDetail(
            console
                ? new Credential.Device(
                    old.endpoint(), endpoint.replaceFirst("/+$", ""), nowMillis, old.keyHash())
                : new Credential.Device(endpoint, old.consoleUrl(), nowMillis, old.keyHash())));
    return Outcome.done();
  }
}
