package io.skerry.client.internal.admin;

import io.skerry.client.admin.ProviderAccount;
import io.skerry.client.admin.SignOn;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.ConfigureProviderRequest;
import io.skerry.proto.rpc.DescribeProviderRequest;
import io.skerry.proto.rpc.LinkAccountRequest;
import io.skerry.proto.rpc.ProviderAccountInfo;
import io.skerry.proto.rpc.ProviderReply;
import io.skerry.proto.rpc.RemoveProviderRequest;
import io.skerry.proto.rpc.SignOnServiceGrpc;
import io.skerry.proto.rpc.UnlinkAccountRequest;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.wire.ProviderMessages;
import io.skerry.proto.wire.WireEnum;
import java.security.Provider;
import java.time.Instant;
import java.util.Optional;

/// Implements the administration of the identity provider.
final class SignOnCalls implements SignOn {
  private final MetadataCalls calls;

  SignOnCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public Provider configure(ProviderSettings settings, String clientSecret) throws SkerryException {
    var request =
        ConfigureProviderRequest.newBuilder()
            .setSettings(ProviderMessages.message(settings))
            .setClientSecret(clientSecret);
    return describe(
        calls.administer(
            SignOnServiceGrpc.getConfigureProviderMethod(), id -> request.setId(id).build()));
  }

  @Override
  public Optional<Provider> provider() throws SkerryException {
    var request = DescribeProviderRequest.getDefaultInstance();
    return Optional.of(calls.queryCluster(SignOnServiceGrpc.getDescribeProviderMethod(), request))
        .filter(ProviderReply::hasSettings)
        .map(SignOnCalls::describe);
  }

  private static Provider describe(ProviderReply reply) {
    return new Provider(
        ProviderMessages.settings(reply.getSettings()),
        nonEmpty(reply.getConsoleUrl()).map(url -> url.replaceFirst("/$", "") + CALLBACK_PATH),
        reply.getAccounts(),
        nonEmpty(reply.getProblem()));
  }

  @Override
  public void remove() throws SkerryException {
    calls.administer(
        SignOnServiceGrpc.getRemoveProviderMethod(),
        id -> RemoveProviderRequest.newBuilder().setId(id).build());
  }

  @Override
  public void linkImported() throws SkerryException {
    calls.administer(
        SignOnServiceGrpc.getLinkAccountMethod(),
        id -> LinkAccountRequest.newBuilder().setId(id).setImported(true).build());
  }

  @Override
  public Optional<String> link(String user, String subject) throws SkerryException {
    var request = LinkAccountRequest.newBuilder().setUser(user).setSubject(subject);
    return nonEmpty(
        calls
            .administer(SignOnServiceGrpc.getLinkAccountMethod(), id -> request.setId(id).build())
            .getPreviousUser());
  }

  @Override
  public void unlink(String user) throws SkerryException {
    calls.administer(
        SignOnServiceGrpc.getUnlinkAccountMethod(),
        id -> UnlinkAccountRequest.newBuilder().setId(id).setUser(user).build());
  }

  static ProviderAccount account(ProviderAccountInfo info) {
    return new ProviderAccount(
        info.getIssuer(),
        info.getSubject(),
        WireEnum.ACCOUNT_STATE.decode(info.getState()),
        Optional.of(info.getValidUntilMillis()).filter(it -> it > 0).map(Instant::ofEpochMilli),
        info.getRenewing(),
        WireEnum.ROLE.decode(info.getRole()),
        info.getMappedGroupsList(),
        info.getManualGroupsList());
  }

  private static Optional<String> nonEmpty(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }
}
